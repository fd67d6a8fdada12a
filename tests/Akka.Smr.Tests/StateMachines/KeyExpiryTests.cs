using Akka.Smr.Protocol.Keys;
using Akka.Smr.Raft.Log;
using Akka.Smr.StateMachines;
using Xunit;

namespace Akka.Smr.Tests.StateMachines;

public sealed class KeyExpiryTests : MachineTest
{
    [Fact]
    public void Keys_that_expire_together_are_removed_in_bounded_steps()
    {
        var replica = StartLedger();
        Assert.Equal(160, CountAfter(160, WithKey));
        Script.ClusterTime += TimeSpan.FromHours(1);
        Assert.Equal([96, 32, 0], Enumerable.Range(0, 3).Select(_ => CountAfter(16, _ => Script.Noop())).ToList());

        long CountAfter(int entries, Func<int, Entry> create)
        {
            replica.Tell(new ApplyEntries(Enumerable.Range(0, entries).Select(create).ToArray(), WantReplies: false));
            return replica.Probe.ExpectMsg<EntriesApplied>().IdempotencyKeys;
        }
    }

    private Entry WithKey(int key)
    {
        byte[] payload = [.. new byte[KeyedPayload.HeadBytes], .. Encode(new Silent())];
        new KeyedPayload((UInt128)key, default, TimeSpan.FromHours(1), default).WriteHead(payload);
        return Script.Write(EntryKind.VettedCommand, payload);
    }
}
