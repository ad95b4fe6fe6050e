package pawl;

import java.io.IOException;
import java.util.ArrayList;
import java.util.Queue;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ConcurrentLinkedQueue;
import java.util.concurrent.locks.LockSupport;
import java.util.concurrent.locks.ReentrantLock;

/** Writes lines in order, from any thread. Lines that are ready together leave in one write. */
final class LineWriter {
  private static final int BATCH = 64 << 10;

  private final Connection connection;
  private final Queue<byte[]> lines = new ConcurrentLinkedQueue<>();
  private final Queue<CompletableFuture<Void>> waiters = new ConcurrentLinkedQueue<>(); // for the next write
  private final ReentrantLock writing = new ReentrantLock();
  private final byte[] batch = new byte[BATCH]; // guarded by writing
  private final Thread thread = Threads.daemon("pawl writer", this::work);
  private volatile boolean closed;

  LineWriter(Connection connection) {
    this.connection = connection;
    thread.start();
  }

  /** Queues a line, which leaves with the next flush. */
  void add(byte[] line) {
    if (!closed) lines.add(line);
  }

  /** A sender that is alone saves the switch of threads, but not on a socket, which its interruption would close. */
  void flush(boolean alone) {
    if (alone && connection.isPipe()) write();
    else LockSupport.unpark(thread);
  }

  /** Flushes, and returns when the queued lines are written or the writer is closed. */
  void flushAndWait(boolean alone) {
    var written = new CompletableFuture<Void>();
    waiters.add(written);
    flush(alone);
    if (!closed) written.join();
  }

  private void work() {
    while (!closed) {
      LockSupport.park();
      Thread.yield(); // threads that are ready add their lines first
      write();
    }
  }

  private void write() {
    var served = new ArrayList<CompletableFuture<Void>>();
    writing.lock();
    try {
      for (CompletableFuture<Void> waiter; (waiter = waiters.poll()) != null; ) served.add(waiter);
      int size = 0;
      for (byte[] line; (line = lines.poll()) != null; ) {
        if (size + line.length > BATCH) {
          connection.write(batch, size);
          connection.write(line, line.length);
          size = 0;
        } else {
          System.arraycopy(line, 0, batch, size, line.length);
          size += line.length;
        }
      }
      if (size > 0) connection.write(batch, size);
    } catch (IOException e) {
      abort();
    } finally {
      writing.unlock();
      served.forEach(waiter -> waiter.complete(null));
    }
  }

  void abort() {
    connection.end();
  }

  /** Writes the queued lines, and discards later ones. */
  void close() {
    closed = true;
    write();
    LockSupport.unpark(thread);
  }
}
