package com.example;

import io.silkkv.client.KvClient;
import java.time.Duration;

public final class Main {
  public static void main(String[] args) {
    try (KvClient client =
        KvClient.builder().endpoint(args[0]).deadline(Duration.ofMinutes(1)).build()) {
      client.put("user/1/name", "Ada");
      String name = client.get("user/1/name").orElseThrow().valueText();
      System.out.print(name + " by " + KvClient.class.getModule().getName());
    }
  }
}
