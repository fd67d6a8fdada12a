using Akka.Smr.Protocol.Keys;
using Akka.Smr.Protocol.Messages;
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
        Assert.Equal(160, CountAfter(160, key => WithKey((UInt128)key)));
        Script.ClusterTime += TimeSpan.FromHours(1);
        Assert.Equal([96, 32, 0], Enumerable.Range(0, 3).Select(_ => CountAfter(16, _ => Script.Noop())).ToList());

        long CountAfter(int entries, Func<int, Entry> create)
        {
            replica.Tell(new ApplyEntries(Enumerable.Range(0, entries).Select(create).ToArray(), WantReplies: false));
            return replica.Probe.ExpectMsg<EntriesApplied>().IdempotencyKeys;
        }
    }

    [Fact]
    public void Session_with_the_name_of_a_key_is_refused_with_a_code_until_the_key_expires()
    {
        var replica = StartLedger();
        replica.Apply(WithKey(KeyText.Hash("name")));

        Assert.Equal(ReasonCode.SessionWasKey, replica.Apply(Script.InSession("name", 1, new Silent()))[0].Code);
        Script.ClusterTime += TimeSpan.FromHours(1);
        Assert.Equal(ReplyKind.Done, replica.Apply(Script.InSession("name", 1, new Silent()))[0].Kind);
    }

    [Fact]
    public void Leader_under_the_hold_logs_an_issued_key_as_version_2_0_0_does()
    {
        var plain = new KeyedPayload(7, default, TimeSpan.FromHours(1), default);
        var sent = BytesOf(plain with { Issuer = KeyIssuer.OfReader("points") });

        Assert.Equal(BytesOf(plain), KeyedPayload.WithRetention(sent, sent, plain.Retention, level: 10).ToArray());
        Assert.Equal(sent, KeyedPayload.WithRetention(sent, sent, plain.Retention, level: 11).ToArray());

        static byte[] BytesOf(KeyedPayload keyed)
        {
            var bytes = new byte[KeyedPayload.HeadBytes + 1];
            keyed.WriteHead(bytes);
            return bytes;
        }
    }

    private Entry WithKey(UInt128 key)
    {
        byte[] payload = [.. new byte[KeyedPayload.HeadBytes], .. Encode(new Silent())];
        new KeyedPayload(key, default, TimeSpan.FromHours(1), default).WriteHead(payload);
        return Script.Write(EntryKind.VettedCommand, payload);
    }
}
