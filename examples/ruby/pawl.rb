# frozen_string_literal: true

# Pawl for Ruby: an example of an SDK, written from docs/reference/protocol.md. Each run has a thread.

require "io/wait"
require "json"
require "monitor"
require "securerandom"
require "socket"
require "time"
require "uri"
%w[values actor run app].each { require_relative "pawl/#{_1}" }

module Pawl
  class << self
    attr_reader :app

    # Connects to the engine of PAWL_ENGINE, and hosts the given classes.
    def connect(*classes) = (@app = App.new(classes)).tap(&:start)

    # Returns the run of this thread, or nil outside of methods.
    def run = Thread.current.thread_variable_get(:pawl)

    # Targets come from references: Pawl.call(Counter["a"].add(1)).
    def call(target, key: nil) = scope.value(op: "call", **members(target, key:))
    def start(target, key: nil, after: nil, at: nil) = scope.value(op: "start", **members(target, key:, after:, at:))
    def attach(inv) = scope.value(op: "attach", inv:)
    def schedule(name, target, **timing) = scope.effect(op: "schedule", name:, **members(target, **timing))
    def unschedule(name, ref) = scope.effect(op: "unschedule", name:, to: ref.__to__)
    def publish(topic, input) = scope.effect(op: "publish", topic:, input: Values.encode(input, "input"))
    def subscribe(topic, target) = scope.effect(op: "subscribe", topic:, **members(target))
    def unsubscribe(topic, ref) = scope.effect(op: "unsubscribe", topic:, to: ref.__to__)
    def question(ref, name) = scope.value(op: "find", to: ref.__to__, name:)
    def answer(inv, value) = scope.value(op: "answer", inv:, value: Values.encode(value, "the answer"))

    # These need a running method.
    def tell(target, after: nil, at: nil) = run.effect(op: "tell", **members(target, after:, at:))
    def tail(target) = run.tail({ tail: members(target) })
    def once(name, target, undo: nil) = run.value(op: "call", name:, **members(target), undo: undo && members(undo))
    def act(name, undo: nil, &code) = run.act(name, undo && members(undo), &code)
    def ask(name, subject, within: nil) = run.value(op: "ask", name:, input: Values.encode(subject, "the subject"), within:)
    def await(question) = run.value(op: "await", inv: question)

    private

    def scope = run || app

    def members(target, **options)
      raise Failure.of("bad_method", "#{target.inspect} is not a method of an actor") unless target.is_a?(Target)

      target.members.merge(options.transform_values { Values.encode(_1, "an option") }).compact
    end
  end

  Target = Struct.new(:members)

  # A reference to an actor. Each of its methods returns a Target.
  class Ref < BasicObject
    def initialize(type, id) = @to = [type, id]
    def __to__ = @to
    def method_missing(method, input = nil) = Target.new({ to: @to, method:, input: Values.encode(input, "input") })
  end
end
