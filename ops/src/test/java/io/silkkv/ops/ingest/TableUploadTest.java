package io.silkkv.ops.ingest;

import static org.assertj.core.api.Assertions.assertThat;

import io.silkkv.v1.IngestTable;
import io.silkkv.v1.UploadTableRequest;
import io.silkkv.v1.UploadTableResponse;
import java.io.ByteArrayOutputStream;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.Random;
import java.util.UUID;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.Future;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

class TableUploadTest {
  private static final int WINDOW_BYTES = 2 << 20;

  private final byte[] table = new byte[(5 << 20) + 17];
  private final ByteArrayOutputStream received = new ByteArrayOutputStream();
  private int calls;
  private int unanswered;
  private int maxUnanswered;

  @TempDir Path dir;

  @Test
  void theWindowOfTheNodeIsFilled() throws Exception {
    upload(WINDOW_BYTES, -1);
    assertThat(maxUnanswered).isEqualTo(8);
    assertThat(calls).as("no chunk twice").isEqualTo(21);
  }

  @Test
  void aNodeWithoutAWindowGetsOneChunkAtATime() throws Exception {
    upload(0, -1);
    assertThat(maxUnanswered).isOne();
  }

  @ParameterizedTest
  @ValueSource(ints = {1, 2, 9, 20})
  void anUploadThatTheNodeHasLostBeginsAgain(int call) throws Exception {
    upload(WINDOW_BYTES, call);
    assertThat(calls).isLessThanOrEqualTo(call + 8 + 21);
  }

  private void upload(int windowBytes, int lostAtCall) throws Exception {
    new Random(1).nextBytes(table);
    Path file = Files.write(dir.resolve("table"), table);
    TableUpload upload =
        new TableUpload(
            new UUID(1, 2),
            new Piece.Table(file, IngestTable.getDefaultInstance(), 0),
            request -> {
              if (calls++ == lostAtCall) {
                received.reset();
              }
              return answer(request, windowBytes);
            });

    assertThat(upload.run()).isEqualTo("n1");
    assertThat(received.toByteArray()).isEqualTo(table);
  }

  private Future<UploadTableResponse> answer(UploadTableRequest request, int windowBytes) {
    if (request.getOffset() == received.size()) {
      received.writeBytes(request.getChunk().toByteArray());
    }
    UploadTableResponse answer =
        UploadTableResponse.newBuilder()
            .setPeerId("n1")
            .setWindowBytes(windowBytes)
            .setReceivedBytes(received.size())
            .setStaged(received.size() == table.length)
            .build();
    maxUnanswered = Math.max(maxUnanswered, ++unanswered);
    // A long round trip: it arrives only when the sender waits for it.
    return new CompletableFuture<>() {
      @Override
      public UploadTableResponse get() {
        unanswered--;
        return answer;
      }
    };
  }
}
