using Akka.Actor;
using Akka.Configuration;
using Akka.Dispatch;
using Xunit;

namespace Akka.Smr.Tests.Contracts;

/// <summary>
/// Pins undocumented behavior of Akka.NET actors that the plugin relies on. These tests fail if a new version changes it.
/// </summary>
public class ActorTests() : ActorSystemTest("""
    akka.loglevel = WARNING
    apart { type = ForkJoinDispatcher, dedicated-thread-pool.thread-count = 1 }
    """)
{
    /// <summary>This is why the plugin sets the dispatcher of every actor that it creates.</summary>
    [Fact]
    public void Child_does_not_inherit_the_dispatcher_of_its_parent()
    {
        Sys.ActorOf(Props.Create<Parent>().WithDispatcher("apart")).Tell("where?");
        Assert.Equal(Dispatchers.DefaultDispatcherId, ExpectMsg<string>());
    }

    /// <summary>This is why a misspelled extension name can leave a group that is declared in HOCON unstarted.</summary>
    [Fact]
    public async Task Missing_extension_does_not_prevent_system_startup()
    {
        var system = ActorSystem.Create("contract", ConfigurationFactory.ParseString("""
            akka { stdout-loglevel = OFF, loglevel = OFF, extensions = ["Akka.Smr.NoSuchProvider, Akka.Smr"] }
            """));
        Assert.False(system.WhenTerminated.IsCompleted);
        await system.Terminate();
    }

    private sealed class Parent : UntypedActor
    {
        protected override void OnReceive(object message) => Context.ActorOf<Child>().Forward(message);
    }

    private sealed class Child : UntypedActor
    {
        protected override void OnReceive(object message) => Sender.Tell(Context.Dispatcher.Id);
    }
}
