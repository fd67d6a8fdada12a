using Akka.Actor;
using Akka.Smr.Fidelity;
using Akka.Smr.Raft.Log;
using Akka.Smr.StateMachines;
using Akka.Smr.Tests.StateMachines;
using Akka.Smr.Values.Payloads;
using Xunit;

namespace Akka.Smr.Tests.Serialization;

/// <summary>Tests how long the rules of serialization are in force.</summary>
public sealed class PayloadSessionTests() : MachineTest(RuleSamples.Config)
{
    [Fact]
    public void Enclosing_rules_are_restored_when_a_nested_payload_throws()
    {
        var lossy = new RuleSamples.Box<SortedSet<int>>(new([1, 2], Comparer<int>.Create(static (one, other) => other - one)));
        var envelope = new RuleSamples.Envelope(RuleSamples.Nesting.Imported, lossy);
        using (PayloadSession.Enter(RulesFor.Saving(omitsComparers: true)))
        {
            Assert.Throws<LossyStateException>(() => UserPayload.Encode(Sys.Serialization, envelope, RulesFor.Message()));
            Assert.Equal(new PayloadRules { OmitsComparers = true }, PayloadSession.Rules);
        }

        Assert.Equal(new PayloadRules(), PayloadSession.Rules);
    }

    [Fact]
    public void Command_has_the_features_of_the_level_at_its_entry()
    {
        var replica = Start(Props.Create(() => new LevelReporter()));

        Assert.Equal(false, replica.Reply(Script.Write(EntryKind.VettedCommand.Strict, Encode("run"))));
        replica.Apply(Script.Write(EntryKind.FeatureLevel, [(byte)Feature.RecordedLevel.Level, 0, 0, 0]));
        Assert.Equal(true, replica.Reply(Script.Write(EntryKind.VettedCommand.Strict, Encode("run"))));
    }

    private sealed class LevelReporter : StateMachineActor
    {
        public LevelReporter()
        {
            Command<string>(_ => PayloadSession.Rules.Has(Feature.RecordedLevel));
            Snapshot(() => 0, _ => { });
        }
    }
}
