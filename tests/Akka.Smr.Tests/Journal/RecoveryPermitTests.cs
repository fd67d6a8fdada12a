using Akka.Actor;
using Akka.Smr.Storage.Journal;
using Xunit;

namespace Akka.Smr.Tests.Journal;

/// <summary>Tests more journals on one storage than may recover at a time.</summary>
public sealed class RecoveryPermitTests : JournalTest
{
    [Fact]
    public void Journal_passes_on_its_turn_when_it_has_stopped_or_recovered()
    {
        var permits = RecoveryPermits.For(Sys, Settings.JournalPluginId);
        var holders = Enumerable.Range(0, RecoveryPermits.Burst).Select(_ => Sys.ActorOf(Props.Empty)).ToList();
        Assert.True(holders.TrueForAll(permits.Request));
        var journals = Enumerable.Range(0, 3).Select(number =>
        {
            Settings = Settings with { Name = $"group-{number}" };
            var journal = StartJournal();
            journal.Tell(new Identify(number), TestActor);
            ExpectMsg<ActorIdentity>();
            return journal;
        }).ToList();
        Assert.True(permits.HasBacklog);
        StopJournal(journals[0]);

        // This frees a single permit.
        holders[(RecoveryPermits.Sustained - 1)..].ForEach(permits.Release);

        ExpectMsg<JournalRecovered>();
        ExpectMsg<JournalRecovered>();
    }
}
