using Akka.Actor;
using Akka.Smr.StateMachines;
using Akka.Smr.Storage.Snapshots;
using Akka.Smr.Tests.StateMachines;
using Akka.Smr.Values.Losses;
using Xunit;

namespace Akka.Smr.Tests.Snapshots;

/// <summary>Tests that the faster checks of a large state still find what serialization loses.</summary>
public sealed class LargeStateCheckTests : MachineTest
{
    [Theory]
    [InlineData(1, "does not survive serialization")]
    [InlineData(2, "can't be read back")]
    public void Faulty_last_part_fails_the_snapshot(int fault, string expected)
    {
        Settings = Settings with { RollbackCheckpointBytes = 1, SnapshotChunkBytes = 4096 };
        var replica = Start(Props.Create(() => new Parts()));
        replica.Apply(Script.Command(new Add("", fault)));

        replica.Tell(new TakeSnapshot(MetaOf(Script.All[^1].Id), replica.Self) { IsOptional = true });

        Assert.Contains(expected, replica.Probe.ExpectMsg<AppendSnapshot>().ReadBack!(), StringComparison.Ordinal);
    }

    [Fact]
    public void Lists_of_byte_arrays_are_compared_by_content()
    {
        byte[][] original = [[1], []];

        Assert.Null(StateComparison.Find(original, (List<byte[]>)[[1], []]));
        Assert.NotNull(StateComparison.Find(original, (List<byte[]>)[[2], []]));
        Assert.NotNull(StateComparison.Find(original, (List<byte[]?>)[[1], null]));
        Assert.NotNull(StateComparison.Find(original, (List<byte[]>)[[1]]));
    }

    public sealed class Part
    {
        public long Fault { get; set; }

        [System.Runtime.Serialization.OnDeserialized]
        internal void OnRead(System.Runtime.Serialization.StreamingContext _) =>
            Fault = Fault == 2 ? throw new InvalidOperationException("Requested.") : 0;
    }

    private sealed class Parts : StateMachineActor
    {
        private long _fault;

        public Parts()
        {
            Command<Add>(add => _fault = add.Number);
            Snapshot<Part>(() => [new(), new() { Fault = _fault }], () => _fault = 0, part => _fault = part.Fault);
        }
    }
}
