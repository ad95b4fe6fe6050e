package pawl;

import static java.nio.charset.StandardCharsets.UTF_8;

import java.io.Closeable;
import java.io.EOFException;
import java.io.IOException;
import java.io.OutputStream;
import java.net.Socket;
import java.nio.ByteBuffer;
import java.nio.channels.SocketChannel;
import java.util.Arrays;

/** The pipes of a child process, or a socket of a server. One thread reads, and one at a time writes. */
final class Connection implements AutoCloseable {
  interface Source {
    int read(byte[] into, int from, int length) throws IOException;
  }

  interface Sink {
    void write(byte[] bytes, int from, int length) throws IOException;
  }

  private static final int USUAL_BUFFER = 64 << 10;
  private static final int PIECE = 1 << 20; // a read or a write takes as much memory outside of the heap as its length

  private final Source in;
  private final Sink out;
  private final Closeable ender;
  private final Process child; // or null
  private byte[] buffer = new byte[USUAL_BUFFER];
  private int start, end; // of the unread bytes

  private Connection(Source in, Sink out, Closeable ender, Process child) {
    this.in = in;
    this.out = out;
    this.ender = ender;
    this.child = child;
  }

  Connection(Process child) {
    this(child.getInputStream()::read, (bytes, from, length) -> {
      child.getOutputStream().write(bytes, from, length);
      child.getOutputStream().flush();
    }, child.getOutputStream(), child);
  }

  /** Closing the TLS socket would wait for a blocked write, so the connection ends with the TCP socket below it. */
  Connection(Socket socket, Socket tcp) throws IOException {
    this(socket.getInputStream()::read, socket.getOutputStream()::write, tcp, null);
  }

  Connection(SocketChannel channel) {
    this((into, from, length) -> channel.read(ByteBuffer.wrap(into, from, length)), (bytes, from, length) -> {
      for (var rest = ByteBuffer.wrap(bytes, from, length); rest.hasRemaining(); ) channel.write(rest);
    }, channel, null);
  }

  boolean isPipe() {
    return child != null;
  }

  /** Returns the next complete line, without its last byte. */
  String readLine() throws IOException {
    for (int length = 0; ; length++) {
      if (start + length == end) fill();
      if (buffer[start + length] != '\n') continue;
      String line = new String(buffer, start, length, UTF_8);
      start += length + 1;
      if (buffer.length > PIECE && end - start <= USUAL_BUFFER) shrink();
      return line;
    }
  }

  private void shrink() {
    buffer = Arrays.copyOf(Arrays.copyOfRange(buffer, start, end), USUAL_BUFFER);
    end -= start;
    start = 0;
  }

  private void fill() throws IOException {
    if (start > 0) System.arraycopy(buffer, start, buffer, 0, end -= start);
    start = 0;
    if (end == buffer.length) buffer = Arrays.copyOf(buffer, 2 * end);
    int n = in.read(buffer, end, Math.min(buffer.length - end, PIECE));
    if (n < 0) throw new EOFException("the connection has ended");
    end += n;
  }

  void write(byte[] bytes, int length) throws IOException {
    for (int from = 0; from < length; from += PIECE) out.write(bytes, from, Math.min(length - from, PIECE));
  }

  /** Ends the connection for the thread that reads it. */
  void end() {
    try {
      ender.close();
    } catch (IOException e) {
      // It has ended already.
    }
  }

  /** Also waits until a child has released its directory, or continues for other processes: it then ends its output. */
  @Override
  public void close() throws IOException {
    end();
    if (child == null) return;
    try (var rest = child.getInputStream()) {
      rest.transferTo(OutputStream.nullOutputStream());
    }
  }
}
