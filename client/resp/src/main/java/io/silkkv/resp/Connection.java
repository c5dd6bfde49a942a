package io.silkkv.resp;

import io.netty.buffer.ByteBuf;
import io.netty.buffer.Unpooled;
import io.netty.channel.Channel;
import io.netty.channel.ChannelHandler;
import io.netty.channel.ChannelHandlerContext;
import io.netty.channel.ChannelInboundHandlerAdapter;
import io.netty.channel.socket.ChannelInputShutdownEvent;
import io.netty.handler.codec.ByteToMessageDecoder;
import io.netty.handler.timeout.IdleStateEvent;
import io.netty.handler.timeout.IdleStateHandler;
import java.io.IOException;
import java.time.Duration;
import java.util.ArrayDeque;
import java.util.Deque;
import java.util.Objects;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicInteger;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * One client's socket. It starts commands as far ahead as its limits allow, and writes their
 * replies in order: each command has a slot that is filled exactly once. While it can start
 * nothing, it does not read. After a short time slice it yields to the other connections. If the
 * client goes away, the commands that have arrived still run. Confined to the gateway's event loop.
 * The socket may belong to one of the {@link SocketLoops}, so its events go through {@link
 * #onLoop}.
 */
final class Connection extends ChannelInboundHandlerAdapter {
  /** How long a client may leave the limit of unsent replies reached, and read nothing. */
  private static final int STALL_SECONDS = 60;

  private static final Logger LOG = LoggerFactory.getLogger(Connection.class);
  private static final int MAX_SLOTS = 512;

  /** Of the requests and replies in slots, and of the replies that they are expected to get. */
  private static final long MAX_SLOT_BYTES = 8 << 20;

  /** Generous, because many clients send a whole pipeline before they read. */
  private static final long MAX_UNSENT_BYTES = 64 << 20;

  /** A larger reply is written in pieces of this size. */
  private static final int WRITE_BYTES = 256 << 10;

  /** How long a connection may parse, start and write before the others get the event loop. */
  static final long SLICE_NANOS = TimeUnit.MILLISECONDS.toNanos(2);

  /** A socket's own thread stops reading when it is this far ahead of the event loop. */
  private static final int MAX_HANDED_BYTES = 16 << 10;

  private static final class Slot {
    @Nullable Reply reply;
    long bytes;
  }

  private final Channel channel;
  private final Session session;
  private final Connections all;
  private final GatewayContext shared;
  private final RequestParser parser;
  private final Deque<Slot> slots = new ArrayDeque<>();

  /** Read from the socket, and not yet seen by the event loop. */
  private final AtomicInteger handedBytes = new AtomicInteger();

  private ByteBuf input = Unpooled.EMPTY_BUFFER;

  /** Parsed, and waiting to run alone. */
  private @Nullable Args waiting;

  /** The last command runs alone. */
  private boolean alone;

  /** Of the first slot's reply, while it is written in pieces. */
  private @Nullable ReplyWriter pieces;

  private long sliceEndNanos;

  /** Its time slice is over, and the next has not begun. */
  private boolean yielded;

  private int running;
  private long slotBytes;
  private long unsentBytes;
  private long chargedBytes;

  /** The size of a reply is known only when it is here, so recent ones stand in for it. */
  private long expectedReplyBytes = 256 << 10;

  /** The client can get no more replies, so they are dropped. */
  private boolean outputEnded;

  private boolean inputEnded;
  private boolean unflushed;
  private boolean scheduled;
  private boolean closed;

  Connection(Channel channel, Session session, Connections all) {
    this.channel = channel;
    this.session = session;
    this.all = all;
    this.shared = session.shared();
    this.parser = new RequestParser(session::isAdmitted);
  }

  /** Belongs next to the socket. Its second event in a row means a stall. */
  static ChannelHandler stallTimer() {
    return new IdleStateHandler(true, 0, STALL_SECONDS / 2, 0, TimeUnit.SECONDS);
  }

  long chargedBytes() {
    return chargedBytes;
  }

  /** Answers the commands under way, and closes. */
  void finish() {
    session.over = true;
    wake();
  }

  void evict(RespMetrics.Eviction reason) {
    LOG.warn(
        "Closing the connection of {}, which holds {} bytes: {}",
        channel.remoteAddress(),
        chargedBytes,
        reason == RespMetrics.Eviction.MEMORY
            ? "the gateway's buffers are full"
            : "it reads no replies");
    shared.metrics().evicted(reason);
    close();
  }

  @Override
  public void channelActive(ChannelHandlerContext context) {
    onLoop(this::opened);
  }

  private void opened() {
    if (all.add(this)) {
      shared.metrics().totals.accepted++;
    } else {
      shared.metrics().totals.rejected++;
      shared.metrics().evicted(RespMetrics.Eviction.CONNECTIONS);
      answer(Reply.error("ERR max number of clients reached"));
      finish();
    }
  }

  @Override
  public void channelRead(ChannelHandlerContext context, Object message) {
    ByteBuf more = (ByteBuf) message;
    if (handedBytes.addAndGet(more.readableBytes()) > MAX_HANDED_BYTES
        && !shared.loop().inEventLoop()) {
      channel.config().setAutoRead(false);
    }
    onLoop(() -> received(more));
  }

  private void received(ByteBuf more) {
    handedBytes.addAndGet(-more.readableBytes());
    shared.metrics().totals.inputBytes += more.readableBytes();
    if (session.over) {
      more.release();
      channel.config().setAutoRead(true);
    } else {
      input = ByteToMessageDecoder.MERGE_CUMULATOR.cumulate(channel.alloc(), input, more);
      advance();
    }
  }

  @Override
  public void userEventTriggered(ChannelHandlerContext context, Object event) {
    onLoop(() -> handle(event));
  }

  private void handle(Object event) {
    if (event instanceof ChannelInputShutdownEvent) {
      inputEnded = true;
      wake();
    } else if (event instanceof IdleStateEvent idle
        && !idle.isFirst()
        && unsentBytes > 0
        && (isBackedUp() || session.over)) {
      evict(RespMetrics.Eviction.NOT_READING);
    }
  }

  @Override
  public void channelInactive(ChannelHandlerContext context) {
    onLoop(this::disconnected);
  }

  private void disconnected() {
    inputEnded = true;
    outputEnded = true;
    wake();
  }

  @Override
  public void exceptionCaught(ChannelHandlerContext context, Throwable failure) {
    if (failure instanceof IOException || failure.getCause() instanceof IOException) {
      LOG.debug("The connection of {} failed", channel.remoteAddress(), failure);
      var _ = channel.close();
    } else {
      onLoop(() -> fail(failure));
    }
  }

  private void onLoop(Runnable event) {
    if (shared.loop().inEventLoop()) {
      event.run();
    } else {
      later(event);
    }
  }

  private void later(Runnable step) {
    shared
        .loop()
        .execute(() -> {
          try {
            step.run();
          } catch (RuntimeException | OutOfMemoryError failure) {
            fail(failure);
          }
        });
  }

  private void fail(Throwable failure) {
    LOG.error("The connection of {} failed", channel.remoteAddress(), failure);
    close();
  }

  /** Later, so that the replies of one message from the cluster share a write. */
  private void wake() {
    if (!scheduled) {
      scheduled = true;
      later(() -> {
        scheduled = false;
        advance();
      });
    }
  }

  private void advance() {
    boolean starved = !yielded && runSlice();
    if (unflushed) {
      unflushed = false;
      channel.flush();
    }
    session.over |= starved && inputEnded;
    if (session.over || !input.isReadable()) {
      dropInput();
    } else {
      input.discardSomeReadBytes();
    }
    // Bytes that are unread at the close would reset the connection, and take its last replies.
    channel
        .config()
        .setAutoRead((!input.isReadable() || starved) && handedBytes.get() <= MAX_HANDED_BYTES);
    if (session.over && slots.isEmpty() && unsentBytes == 0) {
      close();
    }
    account();
  }

  /** Returns whether it has ended for want of input. */
  private boolean runSlice() {
    sliceEndNanos = shared.nanos() + SLICE_NANOS;
    boolean starved = false;
    write();
    while (!starved && mayStart()) {
      Request request = waiting != null ? waiting : parser.next(input);
      waiting = null;
      starved = request == null;
      if (request != null) {
        long now = shared.nanos();
        start(request, now);
        // While commands run, the slots end the time slice. A pause would only split their job
        // batch.
        if (running == 0) {
          yieldIfDue(now);
        }
      }
      if (!mayStart()) {
        write();
      }
    }
    write();
    return starved;
  }

  private void yieldIfDue(long now) {
    if (!yielded && now - sliceEndNanos >= 0) {
      yielded = true;
      var _ =
          shared
              .after(Duration.ZERO)
              .thenRun(() -> {
                yielded = false;
                wake();
              });
    }
  }

  private boolean mayStart() {
    return !session.over
        && !yielded
        && !isBackedUp()
        && (slots.isEmpty()
            || (!alone
                && waiting == null
                && slots.size() < MAX_SLOTS
                && slotBytes + running * expectedReplyBytes < MAX_SLOT_BYTES
                && !all.isUnderPressure()));
  }

  private boolean isBackedUp() {
    return unsentBytes >= Math.min(MAX_UNSENT_BYTES, shared.settings().bufferBytes() / 4);
  }

  private void start(Request request, long now) {
    if (request instanceof Request.TooLarge large) {
      answer(session.reject(large.error()));
    } else if (request instanceof Request.Malformed malformed) {
      answer(Reply.error(malformed.error()));
      endForProtocol();
    } else if (request instanceof Args args) {
      RedisCommand command = CommandTable.find(args);
      alone = session.runsAlone(command);
      if (command == null && (args.name().equals("post") || args.name().equals("host:"))) {
        // A web page can make a browser send this, with commands as its body.
        endForProtocol();
      } else if (alone && !slots.isEmpty()) {
        waiting = args;
      } else if (all.isFull()) {
        answer(session.reject(command, args, "TRYAGAIN the gateway's buffers are full"));
      } else {
        run(command, args, now);
      }
    }
  }

  private void endForProtocol() {
    shared.metrics().evicted(RespMetrics.Eviction.PROTOCOL);
    session.over = true;
  }

  private void run(@Nullable RedisCommand command, Args args, long start) {
    Slot slot = reserve(args.bytes());
    var _ =
        session
            .execute(command, args)
            .whenComplete((result, failure) -> {
              Reply reply = failure == null ? result : Refusal.replyTo(failure);
              fill(slot, reply);
              wake();
              shared.metrics().answered(command, reply, shared.nanos() - start);
            });
  }

  private void answer(Reply reply) {
    fill(reserve(0), reply);
  }

  private Slot reserve(long bytes) {
    var slot = new Slot();
    slot.bytes = bytes;
    slotBytes += bytes;
    running++;
    slots.add(slot);
    return slot;
  }

  private void fill(Slot slot, Reply reply) {
    running--;
    slotBytes -= slot.bytes;
    if (!closed) {
      slot.reply = reply;
      slot.bytes = reply.size();
      slotBytes += slot.bytes;
      expectedReplyBytes = Math.max(slot.bytes, expectedReplyBytes - expectedReplyBytes / 8);
    }
  }

  /** Whatever changes the protocol runs alone, so the current one is that of all slots. */
  private void write() {
    while (outputEnded && !slots.isEmpty() && slots.element().reply != null) {
      pieces = null;
      slotBytes -= slots.remove().bytes;
    }
    for (boolean first = true; mayWrite(); first = false) {
      if (!first) {
        yieldIfDue(shared.nanos());
        if (yielded) {
          return;
        }
      }
      ByteBuf out = pieces != null || slots.element().bytes > WRITE_BYTES ? piece() : replies();
      shared.metrics().totals.outputBytes += out.readableBytes();
      int bytes = out.capacity();
      unsentBytes += bytes;
      unflushed = true;
      var _ = channel.write(out).addListener(done -> onLoop(() -> sent(bytes, done.cause())));
    }
  }

  /** A reply that has begun goes on, so that it is soon held only once. */
  private boolean mayWrite() {
    return !outputEnded
        && !slots.isEmpty()
        && slots.element().reply != null
        && (pieces != null || !isBackedUp());
  }

  private ByteBuf replies() {
    ByteBuf out = channel.alloc().buffer();
    for (Slot slot = slots.peek();
        slot != null && slot.reply != null && out.readableBytes() + slot.bytes <= WRITE_BYTES;
        slot = slots.peek()) {
      slot.reply.write(out.ensureWritable((int) slot.bytes), session.resp3);
      slotBytes -= slots.remove().bytes;
    }
    return out;
  }

  private ByteBuf piece() {
    Slot slot = slots.element();
    if (pieces == null) {
      pieces = new ReplyWriter(Objects.requireNonNull(slot.reply), session.resp3);
    }
    ByteBuf out =
        channel.alloc().buffer((int) Math.min(WRITE_BYTES, slot.bytes + 2L * Reply.ELEMENT_BYTES));
    boolean ended = pieces.writeTo(out);
    long written = ended ? slot.bytes : Math.min(slot.bytes, out.readableBytes());
    slot.bytes -= written;
    slotBytes -= written;
    if (ended) {
      pieces = null;
      slots.remove();
    }
    return out;
  }

  private void sent(int bytes, @Nullable Throwable failure) {
    unsentBytes -= bytes;
    if (failure != null) {
      outputEnded = true;
      // After any other failure the client may still be there, waiting for replies.
      session.over |= !(failure instanceof IOException);
    }
    wake();
  }

  private void account() {
    long held = slotBytes + session.heldBytes();
    if (!closed) {
      held +=
          input.capacity()
              + parser.heldBytes()
              + unsentBytes
              + (waiting == null ? 0 : waiting.bytes());
    }
    long more = held - chargedBytes;
    chargedBytes = held;
    if (more != 0) {
      all.charge(this, more);
    }
  }

  private void dropInput() {
    input.release();
    input = Unpooled.EMPTY_BUFFER;
  }

  /** Commands under way go on, and their replies are dropped. */
  private void close() {
    if (closed) {
      return;
    }
    closed = true;
    session.over = true;
    session.close();
    dropInput();
    parser.drop();
    waiting = null;
    pieces = null;
    slots.stream().filter(slot -> slot.reply != null).forEach(slot -> slotBytes -= slot.bytes);
    slots.clear();
    all.remove(this);
    account();
    var _ = channel.close();
  }
}
