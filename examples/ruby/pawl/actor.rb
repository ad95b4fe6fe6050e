# frozen_string_literal: true

module Pawl
  # The base of actor classes. Declared fields are durable, and other variables stay in memory.
  class Actor
    class << self
      def [](id) = Ref.new(name, id)
      def firsts = @firsts ||= {}
      def inputs = @inputs ||= {}
      def declaration = @declaration ||= { methods: [], fields: [], readonly: [], was: {} }
      def idle(seconds) = declaration[:idle] = seconds

      # Declares a durable instance variable. Each object gets a copy of the first value.
      def field(name, first, was: nil)
        firsts[name.to_s] = first
        declaration[:fields] << name
        declaration[:was][name] = was if was
      end

      def map(name)
        declaration[:fields] << name
        define_method(name) { Map.new(name) }
      end

      # Makes methods callable, with an input of the given class.
      def expose(*names, input: Object, readonly: false)
        names.each { inputs[_1.to_s] = input }
        declaration[:methods].concat(names)
        declaration[:readonly].concat(names) if readonly
      end
    end

    attr_reader :id

    def initialize(id) = @id = id
    def me = self.class[id]
    def activate = nil
    def deactivate = nil
  end

  # A durable map, whose entries stay in the engine.
  class Map
    include Enumerable
    PAGE = 256

    def initialize(name) = @name = name
    def [](key) = Pawl.run.value(op: "get", map: @name, key:)
    def store(key, value) = Pawl.run.effect(op: "put", map: @name, key:, value: Values.encode(value, "#{@name}[#{key}]"))
    def delete(key) = Pawl.run.effect(op: "remove", map: @name, key:)
    def clear = Pawl.run.effect(op: "clear", map: @name)
    alias []= store

    def each(&block)
      key = ""
      while key
        page = Pawl.run.value(op: "scan", map: @name, key:, limit: PAGE).to_a.each(&block)
        key = ("#{page.last.first}\0" if page.size == PAGE)
      end
    end
  end

  # An object, and the state that the engine has recorded for it.
  class Instance
    attr_reader :actor
    attr_accessor :active

    def initialize(actor) = @actor = actor

    # Sets all fields. Without an argument, it undoes the changes that are not recorded.
    def load(state = @recorded)
      @recorded = state
      firsts.each do |name, first|
        data = state.fetch(name) { Values.encode(first, path(name)) }
        actor.instance_variable_set("@#{name}", Values.decode(data, first, path(name)))
      end
      @before = fields
    end

    def changed(now = fields) = now.keys.reject { now[_1] == @before[_1] }

    # Returns the member "set", or nil, and takes it as recorded.
    def commit
      now = fields
      return if now == @before

      set = changes(now)
      @before = now
      @recorded = @recorded.merge(set)
      set
    end

    # Returns the members of a failed "end" that have the changes which are about to be undone.
    def undone
      now = fields
      now == @before ? {} : { set: changes(now) }
    rescue StandardError, SystemStackError
      { discarded: true }
    end

    private

    def changes(now) = now.slice(*changed(now), *(now.keys - @recorded.keys))
    def firsts = actor.class.firsts
    def path(name) = "#{actor.class.name}.#{name}"
    def fields = firsts.keys.to_h { [_1, Values.encode(actor.instance_variable_get("@#{_1}"), path(_1))] }
  end
end
