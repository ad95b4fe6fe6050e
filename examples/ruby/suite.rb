# frozen_string_literal: true

# The actor type of the conformance suite.

require_relative "pawl"

class Refused < Pawl::Error; end

class Named < Pawl::Error
  def self.code = "suite.named"
end

class Suite < Pawl::Actor
  field :sum, 0, was: :total
  field :items, []
  field :at, Time.at(0)
  field :raw, "".b
  map :entries
  idle 60
  expose :add, input: Integer
  expose :peek, readonly: true
  expose(*%i[echo about push touch visit store fetch scan fail rescue misuse nest next send launch book perform inquire decided])

  def activate
    provoke("refused") if id == "broken"
    @visits = 100
  end

  def deactivate = (Pawl.start(b.echo("gone")) if id == "loud")
  def echo(input) = input
  def add(n) = @sum += n
  def peek(n) = @sum += n
  def about = [id, *%w[inv step try].map { Pawl.run[_1] }, Pawl.run.labels["tenant"].to_s, Pawl.run["key"].to_s]
  def visit = @visits += 1
  def fetch(key) = entries[key]
  def scan = entries.map { |key, value| "#{key}=#{value}" }
  def launch = Pawl.attach(Pawl.start(b.add(1), key: "k", after: 1))
  def book = Pawl.once("book", b.add(1), undo: b.add(-1))

  def push(item)
    @items << item
    nil
  end

  def touch
    @raw *= 2
    @at.to_i
  end

  def store
    entries.clear
    entries["k"] = 1
    entries.delete("j")
  end

  def fail(how)
    @sum += 1
    @items << "x"
    provoke(how)
  end

  def rescue
    Pawl.call(b.add(1))
  rescue Refused => e
    "#{e.message}: #{e.detail[:left]}"
  end

  def misuse(how)
    @sum += 1
    case how
    when "result" then return Object.new
    when "field" then @items << Object.new
    when "tail" then Pawl.tail(b.add(1))
    when "target" then Pawl.tell(1)
    end
    nil
  end

  def nest
    @sum += 10
    Pawl.call(b.add(1)) + @sum
  end

  def next(to)
    @sum += 1
    Pawl.tail((to.empty? ? me : Suite[to]).add(3))
  end

  def send(how)
    case how
    when "tell" then Pawl.tell(b.add(1))
    when "label" then Pawl.run.with_labels("tenant" => "y") { Pawl.tell(b.add(1)) }
    when "later" then Pawl.tell(b.add(1), after: 900)
    when "at" then Pawl.tell(b.add(1), at: Time.at(0))
    when "every" then Pawl.schedule("s", b.add(1), every: 60)
    when "cron" then Pawl.schedule("s", b.add(1), cron: "0 2 * * *", zone: "Europe/Vienna")
    when "unschedule" then Pawl.unschedule("s", me)
    when "topic"
      Pawl.subscribe("t", me.add)
      Pawl.publish("t", 1)
      Pawl.unsubscribe("t", me)
    end
    Pawl.tell(b.add(2)) if %w[tell label].include?(how)
  end

  def perform(how)
    Pawl.act("work", undo: b.add(-1)) do |key|
      case how
      when "key" then key
      when "tell" then Pawl.tell(b.add(1))
      when "answer" then Pawl.answer(Pawl.question(b, "ok"), 1)
      else provoke(how)
      end
    end
  end

  def inquire = Pawl.await(Pawl.ask("ok", "subject", within: 60))

  def decided(answer)
    answer.call
  rescue Pawl::Failure => e
    e.code
  end

  private

  def b = Suite["b"]

  def provoke(how)
    raise({ "refused" => Refused.new("no", left: 3), "named" => Named.new("no"), "later" => Pawl::Retry.new(after: 5),
            "again" => Pawl::Retry.new, "network" => Errno::ECONNREFUSED }.fetch(how, "boom"))
  end
end

Pawl.connect(Suite).wait
