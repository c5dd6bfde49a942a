package io.silkkv.ops.page;

import com.google.gson.GsonBuilder;
import com.google.gson.TypeAdapter;
import com.google.gson.stream.JsonReader;
import com.google.gson.stream.JsonToken;
import com.google.gson.stream.JsonWriter;
import java.io.IOException;

/** Statistics in JSON: null for NaN, thousandths at most, and whole numbers without a point. */
public final class JsonNumbers extends TypeAdapter<Double> {
  private JsonNumbers() {}

  public static GsonBuilder gson() {
    return new GsonBuilder()
        .serializeNulls()
        .registerTypeAdapter(Double.class, new JsonNumbers())
        .registerTypeAdapter(double.class, new JsonNumbers());
  }

  @Override
  public void write(JsonWriter out, Double value) throws IOException {
    double rounded = Math.rint(value * 1e3) / 1e3;
    if (!Double.isFinite(rounded)) {
      out.nullValue();
    } else if (rounded == Math.rint(rounded) && Math.abs(rounded) < 1e15) {
      out.value((long) rounded);
    } else {
      out.value(rounded);
    }
  }

  @Override
  public Double read(JsonReader in) throws IOException {
    if (in.peek() == JsonToken.NULL) {
      in.nextNull();
      return Double.NaN;
    }
    return in.nextDouble();
  }
}
