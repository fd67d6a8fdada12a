using Akka.Actor;
using Akka.Smr.StateMachines;
using Xunit;

namespace Akka.Smr.Tests.Groups;

/// <summary>With <c>serialize-creators</c>, Akka.NET tries to serialize Props. The plugin's Props never leave their node.</summary>
public sealed class SerializedCreatorTests() : ActorSystemTest("""
    akka.loglevel = WARNING
    akka.actor { serialize-creators = on, serialize-messages = on }
    akka.persistence.journal { plugin = "akka.persistence.journal.inmem", inmem.replay-filter.mode = fail }
    akka.persistence.snapshot-store.plugin = "akka.persistence.snapshot-store.inmem"
    akka.smr.group { allow-volatile-journal = on, request-timeout = 30s }
    """)
{
    [Fact]
    public async Task Group_works_with_serialize_creators_on()
    {
        var counter = Smr.Get(Sys).Start("counter", Props.Create(() => new Tally(new Unsendable())));
        Assert.Equal(3, await counter.Ask<int>(new Increment(3), TimeSpan.FromSeconds(30)));
        Assert.True((await Smr.Get(Sys).Client("counter").TakeSnapshot()).IsDone);
    }

    public sealed record Increment(int By);

    private sealed class Unsendable
    {
        public object Loop => this;
    }

    private sealed class Tally : StateMachineActor
    {
        private int _sum;

        public Tally(Unsendable service)
        {
            Command<Increment>(c => _sum += service.Loop is null ? 0 : c.By);
            Snapshot(() => _sum, saved => _sum = saved);
        }
    }
}
