using Akka.Persistence.Journal;
using Akka.Persistence.Log.Tests.Contracts;
using Xunit;

namespace Akka.Persistence.Log.Tests.Events;

/// <summary>Tests events with tags, which the embedded journal does not store.</summary>
public sealed class TagTests
{
    [Fact]
    public void Tagged_event_is_stored_with_a_warning()
    {
        using var folder = new TemporaryFolder();
        using var node = new Node($"{Configurations.Log(folder.Path)}\nakka.loglevel = WARNING");
        var write = new WriteMessages([new AtomicWrite(new Persistent(new Tagged("event", ["red"]), 1, "p"))], node.TestActor, 1);

        node.EventFilter.Warning(contains: "without their tags").ExpectOne(() => node.Journal.Tell(write, node.TestActor));

        node.ExpectMsg<WriteMessagesSuccessful>();
    }
}
