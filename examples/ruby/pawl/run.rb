# frozen_string_literal: true

module Pawl
  # Requests is the part that a run and the application share. Both define request.
  module Requests
    def value(**message) = result(request(message))
    def result(done) = done["error"] ? raise(Failure.decode(done["error"])) : done["value"]
  end

  # One attempt of a method. run["inv"], run["try"] and so on return the members of its message.
  class Run
    include Requests
    NETWORK = [IOError, SocketError, Errno::ECONNREFUSED, Errno::ECONNRESET, Errno::ETIMEDOUT, Errno::EPIPE].freeze

    attr_reader :instance
    attr_accessor :canceled

    def initialize(app, message, instance)
      @app = app
      @message = message
      @instance = instance
    end

    def [](member) = @message[member]
    def labels = @labels || self["labels"] || {}
    def tail(members) = @tail = members.merge(labels: @labels)
    def effect(**message) = @app.write(own(message), self)

    def request(message)
      @app.exchange(own(message), self).tap { instance.load(_1["state"]) if _1["state"] }
    end

    def with_labels(more)
      outer = @labels
      @labels = labels.merge(more)
      yield
    ensure
      @labels = outer
    end

    def act(name, undo, &code)
      done = request({ op: "act", name:, undo: })
      while done["key"]
        outcome, error = try_action(name, done["key"], &code)
        done = request({ op: "acted", name:, **outcome })
        raise error if error && !outcome[:retry]
      end
      result(done)
    end

    # Runs the method, and returns the members of its "end".
    def perform
      Thread.current.thread_variable_set(:pawl, self)
      instance.load(*[self["state"]].compact) # state that cannot be decoded fails each run
      begin
        outcome(invoke)
      rescue StandardError, ScriptError, SystemStackError
        undone = instance.undone
        instance.load # a caller on the same object may go on
        raise
      end
    rescue StandardError, ScriptError, SystemStackError => e
      { **Failure.encode(canceled ? Retry.new : e), **undone.to_h }
    end

    private

    def invoke
      actor = instance.actor
      type = actor.class.inputs[self["method"]] or raise Failure.of("no_method", "#{actor.class} has no method #{self['method']}")
      input = self["answer"] ? -> { result(@message.merge("value" => self["input"])) } : self["input"]
      raise Failure.of("bad_payload", "the input is not of the class #{type}") unless input.is_a?(type)

      actor.activate if self["obj"] && !instance.active
      instance.active = true
      method = actor.method(self["method"])
      method.arity.zero? ? method.call : method.call(input)
    end

    def outcome(value)
      raise Retry if canceled
      raise Failure.of("tail_misuse", "return the value of Pawl.tail") if @tail && !@tail.equal?(value)
      raise Failure.of("read_only", "the method has changed #{instance.changed.join(', ')}") if self["read"] && instance.changed.any?

      (@tail || { value: Values.encode(value, "the result") }).merge(set: instance.commit)
    end

    def try_action(name, key)
      @action = name
      [{ value: Values.encode(yield(key), "the result of #{name}") }]
    rescue *NETWORK => e
      [Failure.encode(e).merge(retry: true), e]
    rescue StandardError => e
      [Failure.encode(e), e]
    ensure
      @action = nil
    end

    def own(message)
      if @action && !%w[find answer].include?(message[:op])
        raise Failure.of("read_only", "the action #{@action} cannot #{message[:op]}")
      end

      message.merge(run: self["run"], labels: @labels)
    end
  end
end
