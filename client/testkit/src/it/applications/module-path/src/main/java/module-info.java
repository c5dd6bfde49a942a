module com.example {
  requires io.silkkv.client;
}
