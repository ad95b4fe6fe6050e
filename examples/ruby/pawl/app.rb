# frozen_string_literal: true

module Pawl
  # App owns the connection, and the tables of objects, runs and unanswered requests.
  class App
    include Requests
    CANCELED = { "error" => Failure.of("canceled", "the run was canceled").members }.freeze
    PATIENCE = 300 # seconds without a connection
    Request = Struct.new(:message, :run, :done)

    def initialize(classes)
      @classes = classes.to_h { [_1.name, _1] }
      @lock = Monitor.new # guards the tables
      @objects, @runs, @requests = {}, {}, {}
      @n = 0
    end

    def start = @reader = Thread.new { serve }

    # Returns when the engine has said bye.
    def wait = @reader.join

    def close
      sleep 0.01 until @out || @ended
      write({ op: "leave" })
      wait
    end

    def effect(**message) = value(**message)

    def request(message)
      message.update(key: SecureRandom.uuid, brief_key: true) if !message[:key] && %w[call start publish].include?(message[:op])
      exchange(message, nil)
    end

    # Sends a request, and returns its "done".
    def exchange(message, run)
      done = Queue.new
      @lock.synchronize do
        return @ended || CANCELED if @ended || run&.canceled

        write(message.merge!(n: @n += 1), run)
        @requests[@n] = Request.new(message, run, done)
      end
      done.pop
    end

    # Sends a message, unless it is from a run of a former connection.
    def write(message, run = nil)
      line = "#{JSON.generate(message.compact)}\n"
      @lock.synchronize { @out&.push(line) if run.nil? || @runs[run["run"]].equal?(run) }
      nil
    end

    private

    def serve
      @heard = Time.now
      until @ended
        begin
          converse(dial)
        rescue IOError, SystemCallError, SocketError
          raise if Time.now - @heard > PATIENCE

          sleep 0.02
        end
      end
      result(@ended) if @refused
    ensure
      @lock.synchronize do
        @ended ||= { "error" => Failure.of("outcome_unknown", "the engine cannot be reached").members }
        @requests.each_value { _1.done << @ended }
      end
    end

    def dial
      case url = ENV.fetch("PAWL_ENGINE", "")
      when /\Aunix:/ then upgrade(UNIXSocket.new(url.delete_prefix("unix:")), "localhost")
      when /\Ahttp:/ then upgrade(TCPSocket.new(URI(url).hostname, URI(url).port).tap { _1.setsockopt(:TCP, :NODELAY, 1) }, URI(url).authority)
      when /\Ahttps:/ then raise ArgumentError, "this example has no TLS"
      else embed
      end
    end

    def embed
      IO.popen([ENV.fetch("PAWL_BIN", "pawl"), "embed"], "r+")
    rescue Errno::ENOENT
      raise ArgumentError, "install the program pawl, or set PAWL_BIN"
    end

    def upgrade(socket, host)
      token = "Authorization: Bearer #{ENV['PAWL_TOKEN']}\r\n" if ENV["PAWL_TOKEN"]
      socket.write("GET /v1/lines HTTP/1.1\r\nHost: #{host}\r\nConnection: Upgrade\r\nUpgrade: pawl-lines\r\n#{token}\r\n")
      status = socket.readline("\r\n\r\n").split[1].to_i
      return socket if status == 101

      socket.close
      raise status >= 500 ? IOError : ArgumentError, "the engine answers with the status #{status}"
    end

    def converse(io)
      out = Queue.new
      Thread.new { pump(out, io) }
      @lock.synchronize do
        @out = out
        write({ op: "hello", v: 2, sdk: "ruby", types: @classes.transform_values(&:declaration) })
        @requests.each_value { write(_1.message) }
      end
      receive(read(io)) until @ended
    ensure
      disconnect
      io.close
    end

    def read(io)
      raise IOError, "the engine is silent" if io.is_a?(TCPSocket) && !io.wait_readable(10)

      line = io.readline.force_encoding("UTF-8")
      raise EOFError unless line.end_with?("\n")

      @heard = Time.now
      JSON.parse(line, max_nesting: false)
    end

    # Writes the lines that are ready together. It has its own thread, so that the reader always reads.
    def pump(out, io)
      while (line = out.pop)
        line << out.pop until out.empty?
        io.write(line)
      end
    rescue IOError, SystemCallError
      nil # the reader notices it too
    end

    def disconnect
      @lock.synchronize do
        @out.close
        @out = nil
        @runs.each_value { cancel(_1) }.clear
        @objects.each_value { drop(_1) }.clear
      end
    end

    def receive(message)
      @lock.synchronize do
        run = @runs[message["run"]]
        case message["op"]
        when "hello" then nil
        when "ping" then write({ op: "pong" })
        when "run" then begin_run(message)
        when "done" then @requests.delete(message["n"])&.done&.push(message)
        when "flush" then flush(run) if run
        when "cancel" then cancel(run) if run
        when "drop" then drop(@objects.delete(message["obj"]))
        when "drain" then write({ op: "leave", within: message["within"] })
        when "bye" then @ended = { "error" => (@refused = message["error"]) || Failure.of("outcome_unknown", "the application has left").members }
        else raise IOError, "unknown op #{message['op']}"
        end
      end
    end

    def begin_run(message)
      type, id = message["to"]
      instance = @objects[message["obj"]] || Instance.new(@classes.fetch(type).new(id))
      @objects[message["obj"]] = instance if message["obj"]
      run = @runs[message["run"]] = Run.new(self, message, instance)
      Thread.new { finish(run, run.perform) }
    end

    def finish(run, outcome)
      @lock.synchronize do
        write({ op: "end", run: run["run"], **outcome }, run)
        @runs.delete(run["run"]) if @runs[run["run"]].equal?(run)
      end
    end

    def flush(run)
      write({ op: "changes", run: run["run"], set: run.instance.commit })
    rescue Failure => e
      write({ op: "changes", run: run["run"], error: e.members })
    end

    def cancel(run)
      run.canceled = true
      @requests.delete_if { |_, request| request.done << CANCELED if request.run.equal?(run) }
    end

    def drop(instance)
      Thread.new { instance.actor.deactivate } if instance&.active
    end
  end
end
