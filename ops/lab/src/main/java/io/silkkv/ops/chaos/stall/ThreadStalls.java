package io.silkkv.ops.chaos.stall;

import static java.nio.charset.StandardCharsets.UTF_8;

import com.sun.tools.attach.AgentInitializationException;
import com.sun.tools.attach.AgentLoadException;
import com.sun.tools.attach.AttachNotSupportedException;
import com.sun.tools.attach.VirtualMachine;
import io.silkkv.ops.local.LocalCluster;
import java.io.BufferedReader;
import java.io.Closeable;
import java.io.IOException;
import java.io.InputStream;
import java.net.UnixDomainSocketAddress;
import java.nio.channels.Channels;
import java.nio.channels.SocketChannel;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.jar.Attributes;
import java.util.jar.JarEntry;
import java.util.jar.JarOutputStream;
import java.util.jar.Manifest;

/**
 * Stalls threads of JVMs on this machine. A process gets the {@link StallAgent} only when it is
 * first needed, so other faults meet the nodes as users run them. Thread-safe.
 */
public final class ThreadStalls implements Closeable {
  /** Not the cluster's own directory, because the path of a socket must be short. */
  private final Path directory = Files.createTempDirectory("silkkv-stalls-");

  private final Path agent = directory.resolve("agent.jar");

  /** One thread's stall, which may not have begun yet. Closing it lets the thread go on. */
  public static final class Stall implements Closeable {
    private final SocketChannel connection;
    private final CompletableFuture<String> place = new CompletableFuture<>();

    private Stall(SocketChannel connection, long seed) throws IOException {
      this.connection = connection;
      connection.write(UTF_8.encode(seed + "\n"));
      BufferedReader in = new BufferedReader(Channels.newReader(connection, UTF_8));
      var _ = in.readLine();
      Thread.startVirtualThread(() -> {
        try {
          place.complete(in.readLine());
        } catch (IOException ended) {
          place.complete(null);
        }
      });
    }

    /** Which thread has stalled where; empty while none has come to the chosen place. */
    public Optional<String> place() {
      return Optional.ofNullable(place.getNow(null));
    }

    @Override
    public void close() throws IOException {
      connection.close();
    }
  }

  public ThreadStalls() throws IOException {
    Manifest manifest = new Manifest();
    manifest.getMainAttributes().put(Attributes.Name.MANIFEST_VERSION, "1.0");
    manifest.getMainAttributes().putValue("Agent-Class", StallAgent.class.getName());
    manifest.getMainAttributes().putValue("Can-Retransform-Classes", "true");
    try (JarOutputStream jar = new JarOutputStream(Files.newOutputStream(agent), manifest)) {
      for (Class<?> host : List.of(StallAgent.class, Places.class)) {
        for (Class<?> type : host.getNestMembers()) {
          String name = type.getName().replace('.', '/') + ".class";
          jar.putNextEntry(new JarEntry(name));
          try (InputStream bytes = type.getResourceAsStream("/" + name)) {
            bytes.transferTo(jar);
          }
        }
      }
    }
  }

  /** Gives a process the agent unless it has it. That takes seconds, and stops it for a moment. */
  public synchronized void attach(long pid) throws IOException {
    if (Files.exists(socket(pid))) {
      return;
    }
    try {
      VirtualMachine jvm = VirtualMachine.attach(Long.toString(pid));
      try {
        jvm.loadAgent(agent.toString(), socket(pid).toString());
      } finally {
        jvm.detach();
      }
    } catch (AttachNotSupportedException | AgentLoadException | AgentInitializationException e) {
      throw new IOException("process " + pid + " does not take the agent that stalls threads", e);
    }
  }

  /**
   * Stalls the next thread that comes to a place which the seed chooses.
   *
   * @param pid of a process that is {@linkplain #attach attached}, and has no other stall
   */
  public Stall stall(long pid, long seed) throws IOException {
    return new Stall(SocketChannel.open(UnixDomainSocketAddress.of(socket(pid))), seed);
  }

  private Path socket(long pid) {
    return directory.resolve(pid + ".socket");
  }

  @Override
  public void close() throws IOException {
    LocalCluster.deleteTree(directory);
  }
}
