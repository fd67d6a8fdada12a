using Akka.Smr.Protocol.Messages;
using Akka.Smr.Protocol.Records;
using Akka.Smr.Raft.Log;
using Akka.Smr.StateMachines;
using Akka.Smr.Values.Canonical;
using Xunit;

namespace Akka.Smr.Tests.StateMachines;

/// <summary>Tests the format of receipts and their comparison with a replica's results.</summary>
[Hazard(89)]
public sealed class ResultLedgerTests
{
    private static readonly byte[] Command = [1];

    private readonly ResultLedger _ledger = new(_ => "Pay", new LoggedRuntimes(new AppliedLevel()));

    public ResultLedgerTests() => _ledger.Reset(expectsReceipts: true);

    [Fact]
    public void Receipt_has_the_stored_format() =>
        Assert.Equal("01" + "0500000000000000" + "04030201" + "00000000", Convert.ToHexString(Results(5, 0x01020304, 0).Payload.Span));

    [Fact]
    public void Receipt_with_zero_members_has_the_stored_format_and_contradicts_only_another_name()
    {
        var bytes = Receipt.Encode(ReceiptKind.Results, 5, [7], [ZeroMember.Of("a", "b"), ZeroMember.Of("b", null)]);
        var receipt = Receipt.In(EntryOf(bytes))!.Value;

        Assert.Equal("040500000000000000" + "02000000" + "2C290CE4E52D0CE7" + "E52D0CE700000000" + "07000000", Convert.ToHexString(bytes));
        Assert.Equal((ReceiptKind.Results, 5, 7u), (receipt.Kind, receipt.Last, receipt.HashAt(5)));
        Assert.True(receipt.Contradicts(ZeroMember.Of("a", "c")));
        Assert.All(["a", "b", "added"], subject => Assert.False(receipt.Contradicts(ZeroMember.Of(subject, "b"))));
        Assert.Null(Receipt.In(EntryOf(bytes[..^8])));
    }

    [Fact]
    public void Receipt_with_a_runtime_has_the_stored_format()
    {
        var plain = Receipt.Encode(ReceiptKind.Results, 5, [7], runtime: 12);
        var withMembers = Receipt.Encode(ReceiptKind.Results, 5, [7], [ZeroMember.Of("a", "b")], runtime: 12);

        Assert.Equal("810500000000000000" + "0C000000" + "07000000", Convert.ToHexString(plain));
        Assert.Equal("840500000000000000" + "0C000000" + "01000000" + "2C290CE4E52D0CE7" + "07000000", Convert.ToHexString(withMembers));
        Assert.All([plain, withMembers], static bytes =>
        {
            var receipt = Receipt.In(EntryOf(bytes))!.Value;
            Assert.Equal((ReceiptKind.Results, 12, 5, 7u), (receipt.Kind, receipt.Runtime, receipt.Last, receipt.HashAt(5)));
        });
    }

    [Fact]
    public void Result_hash_is_the_crc32c_of_kind_length_and_reply()
    {
        var chain = new DigestChain();
        var crc = uint.MaxValue;
        foreach (var one in (byte[])[(byte)ReplyKind.Done, 9, 0, 0, 0, .. "123456789"u8])
        {
            crc ^= one;
            for (var bit = 0; bit < 8; bit++)
                crc = (crc >> 1) ^ (0x82F63B78 * (crc & 1));
        }

        for (var i = 0; i < 2; i++)
        {
            chain.Append(Results(i), ReplyKind.Done, "123456789"u8);
            Assert.Equal(~crc, chain.TakeResultHash());
        }
    }

    [Fact]
    public void Results_are_confirmed_only_as_far_as_an_applied_receipt_reaches()
    {
        _ledger.Expect([Receipt.In(Results(5, 50, 0, 70))!.Value]);
        Record(5, 50);
        _ledger.Record(new LogIndex(6), 60, default);
        Record(7, 70);
        Record(8, 80);
        Assert.Equal([50u, 0, 70, 80], _ledger.TakeHashes().ToArray());
        Assert.Equal(4, Confirmed);

        _ledger.Apply(Results(5, 50, 0, 70));

        Assert.Equal(7, Confirmed);
    }

    [Fact]
    public void Receipt_in_the_log_stops_the_entry_at_once_unless_a_later_leader_has_replaced_it()
    {
        _ledger.Expect([Receipt.In(Results(5, 1, 1))!.Value]);
        _ledger.Expect([Receipt.In(Results(5, 50, 60))!.Value]);
        Record(5, 50);

        Assert.Equal(6, Assert.Throws<ResultMismatchException>(() => Record(6, 1)).Index?.Value);
    }

    [Fact]
    public void End_of_receipts_confirms_all_earlier_and_later_results()
    {
        Record(5, 50);
        _ledger.Apply(EntryOf(Receipt.Encode(ReceiptKind.End)));
        Record(7, 70);

        Assert.Equal(100, Confirmed);
    }

    [Fact]
    public void Acceptance_applies_only_on_the_member_that_logged_it()
    {
        var acceptance = EntryOf(Receipt.Encode(ReceiptKind.Acceptance, 42));
        Assert.Throws<ResultMismatchException>(() => _ledger.Apply(acceptance));

        _ledger.PendingAcceptance = 42;
        Record(5, 1);
        _ledger.Apply(Results(5, 50));
        _ledger.Apply(acceptance);

        Assert.Null(_ledger.PendingAcceptance);
    }

    [Theory]
    [InlineData("")]
    [InlineData("090000000000000000")]
    [InlineData("810000000000000000")]
    [InlineData("8200000000000000000C000000")]
    [InlineData("010000000000000000FF")]
    public void Unreadable_receipt_is_not_skipped(string payload) =>
        Assert.Throws<InvalidDataException>(() => _ledger.Apply(EntryOf(Convert.FromHexString(payload))));

    private long Confirmed => _ledger.ConfirmedUpTo(new LogIndex(100)).Value;

    private static Entry Results(long first, params uint[] hashes) => EntryOf(Receipt.Encode(ReceiptKind.Results, first, hashes));

    private static Entry EntryOf(byte[] payload) => new(new EntryId(new LogIndex(99), new Term(1)), EntryKind.Receipt, 0, 0, payload);

    private void Record(long index, uint hash) => _ledger.Record(new LogIndex(index), hash, Command);
}
