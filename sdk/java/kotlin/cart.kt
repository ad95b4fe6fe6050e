import java.time.Duration
import kotlin.reflect.KFunction1
import kotlin.reflect.KFunction2
import pawl.*

// Kotlin has references of its own. With these two lines, its compiler checks calls too.
fun <A : Actor, O> Ref<A>.method(m: KFunction1<A, O>) = named<O>(m.name, null)
fun <A : Actor, I, O> Ref<A>.method(m: KFunction2<A, I, O>, input: I) = named<O>(m.name, input)

data class Wish(val item: String, val count: Int = 1, val notes: List<String> = listOf("gift"))

class TooMany(val most: Int) : Failure("too many")

class Cart : Actor() {
    private val wishes = mutableListOf<Wish>() // private, or its getter would be a method of the actor

    fun add(wish: Wish) {
        wishes += wish
        if (wish.count > 9) throw TooMany(9)
    }

    fun list(): List<Wish> = wishes
}

/** The same type, as a caller with an older Wish knows it. */
@Name("Cart")
abstract class OldCart : Actor() {
    data class Wish(val item: String)

    abstract fun add(wish: Wish)
}

class Reminder : Workflow() {
    fun run(customer: String): String {
        sleep("patience", Duration.ofMillis(10))
        return "reminded of ${Pawl.ref(Cart::class.java, customer).method(Cart::list).call().size} wishes"
    }
}

fun main() {
    Pawl.serve(Cart::class.java, Reminder::class.java)
    val cart = Pawl.ref(Cart::class.java, "ann")
    Pawl.ref(OldCart::class.java, "ann").method(OldCart::add, OldCart.Wish("cup")).call()
    try {
        for (count in 9..10) cart.method(Cart::add, Wish("pen", count, listOf())).call()
    } catch (e: TooMany) {
        println("at most ${e.most}: ${cart.method(Cart::list).call()}")
    }
    println(Pawl.ref(Reminder::class.java, "ann").method(Reminder::run, "ann").start().result())
}
