using System.Text;
using Akka.Actor;
using Akka.Smr.Extensibility;
using Akka.Smr.Protocol.Messages;
using Akka.Smr.Raft.Log;
using Akka.Smr.StateMachines;
using Akka.Smr.Tests.StateMachines;
using Akka.Smr.Values.Payloads;
using Xunit;

namespace Akka.Smr.Tests.Fidelity;

/// <summary>Tests the commands of an actor that produce something that would change in serialization.</summary>
[Hazard(91)]
public sealed class LossyOutputTests : MachineTest
{
    [Theory]
    [InlineData("reply", "Tags.Owner")]
    [InlineData("event", "Tags.Owner")]
    [InlineData("timer", "Tags.Owner")]
    [InlineData("effect", "Tags.Owner")]
    [InlineData("key", "timer key has the unpaired surrogate")]
    public void Strict_command_fails_without_effect_and_an_earlier_entry_keeps_its_result(string output, string error)
    {
        var replica = Start(Props.Create<Producer>());
        var command = EntityMessages.Encode(Sys.Serialization, new Add(output, 1));
        Entry[] entries = [Script.Write(EntryKind.VettedCommand.Checked, command), Script.Write(EntryKind.VettedCommand.Strict, command)];

        var outcomes = Array.ConvertAll(entries, Apply);

        Assert.Equal([ReplyKind.Done, ReplyKind.Failed], outcomes.Select(static outcome => outcome.Kind));
        Assert.Contains(error, Encoding.UTF8.GetString(outcomes[1].Payload.Span), StringComparison.Ordinal);
        Assert.Equal(2, UserPayload.Decode(Sys.Serialization, Apply(Script.Command(new Add("count", 1))).Payload));

        Outcome Apply(Entry entry)
        {
            replica.Tell(new ApplyEntries(new[] { entry }, WantReplies: true));
            return ((EntriesApplied)replica.Probe.FishForMessage(static message => message is EntriesApplied)).Outcomes.Span[0];
        }
    }

    private sealed class Producer : StateMachineActor
    {
        private int _commands;

        public Producer()
        {
            Command<Add>(add => Produce(add.Key, new Tags { Owner = "ada" }));
            Command<Tags>(static _ => null);
            Command<EffectGivenUp>(static _ => null);
            Snapshot(() => _commands, saved => _commands = saved);
        }

        private object Produce(string output, Tags lossy)
        {
            _commands++;
            if (output == "event")
                Publish(lossy);
            else if (output == "effect")
                Effects.Run(lossy);
            else if (output == "timer")
                Timers.StartSingleTimer("t", lossy, TimeSpan.FromDays(1));
            else if (output == "key")
                Timers.StartSingleTimer("t\ud800", new Tags(), TimeSpan.FromDays(1));
            return output == "reply" ? lossy : _commands;
        }
    }
}
