using System.Security.Cryptography;
using Akka.Smr.Ledger.Protos;
using Akka.Smr.Ledger.Verification;
using Akka.Smr.Ledger.Verification.Trees;
using Akka.Smr.Model.Health;
using Akka.Smr.Storage.Tables;
using Google.Protobuf;
using Xunit;

namespace Akka.Smr.Ledger.Tests.Groups;

/// <summary>Tests appends, proofs and what members refuse to sign.</summary>
[Trait("Category", "Slow")]
public sealed class AppendTests
{
    [Fact]
    public void Audit_of_a_member_without_a_working_replica_fails_instead_of_reading_another_copy() => LedgerWorld.Run(static ledger =>
    {
        ledger.Append("a");
        ledger.Kill("n3");
        ledger.World["n3"].Disk.Wipe();
        ledger.Restart("n3");

        var refusal = Assert.Throws<SmrRejectedException>(() => ledger.Entries(node: "n3"));
        Assert.Contains("own replica", refusal.Message, StringComparison.Ordinal);
        Assert.Equal(["a"], ledger.Entries(node: "n2"));
    });

    [Fact]
    public void Concurrent_appends_of_any_size_get_proofs_through_a_change_of_leader() => LedgerWorld.Run(static ledger =>
    {
        var verifier = new LedgerVerifier(ledger.Policy, ledger.Append("").Checkpoint);
        var entries = Enumerable.Range(0, 600).Select(static i => Bytes($"{i}".PadRight(i % 200 < 2 ? LedgerEntry.MaxBytes : 0))).ToList();
        var leader = ledger.Await(ledger.Group("p").Status()).Leader!;
        var appends = entries.ConvertAll(entry => ledger.Client.Append(entry));
        ledger.RunFor(0.003);
        ledger.Kill(leader);

        Assert.All(ledger.Await(Task.WhenAll(appends)), (proof, i) => verifier.Verify(entries[i], proof));
        var (entry, proof) = ledger.Await(ledger.Client.Prove(2));
        verifier.Advance(proof.Checkpoint, ledger.Await(ledger.Client.ProveGrowth(2, proof.Checkpoint)));
        Assert.Equal(entries[0], entry);
        Assert.Equal($"{proof}", $"{ledger.Await(verifier.Prove(2, ledger.Client)).Proof}");
        Assert.Equal(601, ledger.Entries().Count);
    });

    [Fact]
    public void Entry_without_a_waiting_client_is_signed_and_an_idle_ledger_writes_nothing() => LedgerWorld.Run(static ledger =>
    {
        ledger.Await(ledger.Client.AppendWithoutProof(Bytes("a")));
        Assert.Null(ledger.Await(ledger.Client.Fetch("tile/entries/000.p/2", int.MaxValue)));
        ledger.RunFor(3);
        Assert.Equal(["a"], ledger.Entries());
        var before = ledger.Await(ledger.Group("n1").Status()).LastLogIndex;
        ledger.RunFor(20);
        Assert.Equal(before, ledger.Await(ledger.Group("n1").Status()).LastLogIndex);
    });

    [Fact]
    public void Client_cannot_append_a_reserved_entry_vote_or_replace_the_policy() => LedgerWorld.Run(static ledger =>
    {
        Throws<ArgumentException>(() => ledger.Append(new string('x', 65_536)), "limit is 65535");
        Throws<ArgumentOutOfRangeException>(() => ledger.Await(ledger.Client.Prove(1)), "0 to 0");
        var (hostile, key) = (PolicyOf("x", quorum: 1, version: 2).Text, Key("x"));
        var approval = ByteString.CopyFrom(key.Sign(Statements.OfApproval(Statements.HashOf(hostile))));
        Assert.Equal(SmrOutcome.Failed, Send(new AppendEntries { Entries = { approval, ByteString.CopyFromUtf8("akka.smr/policy@v1") } }));
        Assert.Equal(SmrOutcome.Failed, Send(new CastVote { Vote = new Vote { Key = "n1" }.ToByteString(), Signature = approval }));
        Send(new SetPolicy { Policy = hostile });
        foreach (var claimed in ledger.Policy.Signers.Append(key.PublicKey))
            Send(new ApprovePolicy { Policy = hostile, PublicKey = ByteString.CopyFrom(claimed.Bytes.Span), Signature = approval });

        Assert.Equal(1, ledger.Append("a").Index);
        Assert.Equal(1, ledger.Await(ledger.Client.Status()).Policy!.Version);

        SmrOutcome Send(IMessage command) => ledger.Await(ledger.Group("p").Execute<object>(command)).Outcome;
    });

    [Fact]
    public void Too_few_keys_are_named_in_the_error_and_in_the_health_verdict() => LedgerWorld.Run(
        static ledger =>
        {
            Throws<SmrRejectedException>(() => ledger.Append("refused"), "n2 is silent, n3 is silent");
            Assert.Contains("lists none of its keys", ledger.WarningOf("n3"));
            ledger.Keys.Remove("n2");
            ledger.Restart("n2");
            ledger.Append("a");
            ledger.Kill("n2");

            Assert.Equal(2, Throws<LedgerProofException>(() => ledger.Append("b"), "n2 is silent").Index);
            Assert.Contains("needs 2 keys", ledger.Await(ledger.Group("n1").Status()).Warning());
            ledger.Restart("n2");
            Assert.Equal(Bytes("b"), ledger.Await(ledger.Client.Prove(2)).Entry);
            Assert.Null(ledger.WarningOf("n1"));
        },
        static ledger => (ledger.Keys["n2"], ledger.Keys["n3"]) = ([Key("n1")], [Key("unlisted")]));

    [Theory]
    [InlineData(true)]
    [InlineData(false)]
    public void Member_with_an_altered_entry_and_hashes_signs_nothing_and_is_named(bool wasSigned) => LedgerWorld.Run(ledger =>
    {
        ledger.Append("a");
        foreach (var name in wasSigned ? [] : LedgerWorld.Members)
        {
            ledger.Keys[name] = [];
            ledger.Restart(name);
        }

        ledger.Keys.Clear();
        ledger.Await(ledger.Client.AppendWithoutProof(Bytes("genuine")));
        ledger.RunFor(3);
        ledger.Await(ledger.Group("n3").TakeSnapshot());
        ledger.RunFor(3);
        Assert.Equal(wasSigned ? 3 : 2, ledger.Await(ledger.Client.Status()).Checkpoint!.Size);
        ledger.Kill(LedgerWorld.Members);
        Replace(ledger.World["n3"].Disk, Bytes("genuine"), Bytes("forged"));
        Replace(ledger.World["n3"].Disk, Merkle.Leaf(Bytes("genuine")), Merkle.Leaf(Bytes("forged")));
        var signatures = ledger.Signatures.CountOf("n3");
        ledger.Restart("n2", "n3");

        Throws<LedgerProofException>(() => ledger.Append("b", "n2"), wasSigned ? "n3 refuses" : "n3 has the root");
        ledger.Restart("n1");
        ledger.Append("c", "n1");
        Assert.Equal(["a", "genuine", "b", "c"], ledger.Entries(node: "n1"));
        Assert.Equal(signatures, ledger.Signatures.CountOf("n3"));
        Assert.Equal(["n3"], ledger.Await(ledger.Client.Status()).Problems.Keys);
        Assert.Contains("was altered", ledger.WarningOf("n3"));
        Fails(LedgerFailure.Mismatch, () => ledger.Entries(node: "n3"));
        Fails(LedgerFailure.Mismatch, () => ledger.Await(ledger["n3"].Prove(2)));
        Throws<LedgerProofException>(() => ledger.Append("d", "n3"), "was altered");
    });

    [Theory]
    [InlineData(false, "value of \"a\" was altered")]
    [InlineData(true, "A member's state was altered")]
    public void Altered_value_is_outvoted_and_never_returned(bool withHash, string diagnosis) => LedgerWorld.Run(ledger =>
    {
        ledger.Submit(new Add("a", 123456));
        ledger.RunFor(3);
        ledger.Await(ledger.Group("n3").TakeSnapshot());
        ledger.Kill("n3");
        Replace(ledger.World["n3"].Disk, Bytes("123456"), Bytes("999999"));
        if (withHash)
            Replace(ledger.World["n3"].Disk, SHA256.HashData(Bytes("123456")), SHA256.HashData(Bytes("999999")));
        ledger.Restart("n3");

        Assert.Equal(123456, ledger.Await(ledger["n3"].Get<int>("a")));
        if (!withHash)
            Assert.Equal(123456, ledger.Submit(new Sum("a", "b")).Reply<int>());
        ledger.Kill("n1");
        ledger.RunFor(5);
        Assert.Contains(diagnosis, Assert.ThrowsAny<Actor.AkkaException>(() => ledger.Await(ledger["n3"].Get<int>("a"))).Message);
    });

    [Fact]
    public void Private_keys_are_not_in_the_log_or_a_backup() => LedgerWorld.Run(static ledger =>
    {
        ledger.Submit(new Add("a", 1));
        var journal = ledger.World["n1"].Disk.Journal.Rows;
        byte[] stored = [.. File.ReadAllBytes(ledger.Backup()), .. journal.Keys.SelectMany(journal.Of).SelectMany(static row => row.Value)];
        var seed = SHA256.HashData(Bytes("n1"));
        Assert.True(stored.AsSpan().IndexOf(Bytes($"{Key("n1").PublicKey}")) >= 0);
        Assert.All([seed, Bytes(Convert.ToBase64String([1, .. seed]))], secret => Assert.Equal(-1, stored.AsSpan().IndexOf(secret)));
    });

    /// <summary>Replaces a value, and keeps the row's index and a valid checksum.</summary>
    private static void Replace(SimulatedDisk disk, byte[] original, byte[] forged)
    {
        using var file = disk.Tables.Open(disk.Tables.List().Single(), 0);
        List<(byte[] Key, byte[] Stored)> rows = [];
        file.Visit([(byte)KeySpace.Rows], descending: false, (key, stored) =>
        {
            rows.Add((key.ToArray(), stored.ToArray()));
            return true;
        });
        var (key, stored) = rows.Single(row => row.Stored.AsSpan().EndsWith(original));
        byte[] value = [.. new TableRow(key, stored).Value.Span[..^original.Length], .. forged];
        file.Write(writer => writer.Put(key, TableRow.Create(KeySpace.Rows, key[1..], value, BitConverter.ToInt64(stored, 4), 1).Stored));
    }
}
