using Akka.Smr.Ledger.Verification;
using Akka.Smr.Ledger.Verification.Formats;
using Akka.Smr.Ledger.Verification.Trees;
using Xunit;

namespace Akka.Smr.Ledger.Tests.Verifiers;

/// <summary>Tests the light client against a source that lies.</summary>
public sealed class VerifierTests
{
    private static readonly LedgerPolicy Policy = PolicyOf("n1 n2 n3");

    private readonly MemoryLedger _ledger = MemoryLedger.Of(600);
    private readonly LedgerVerifier _verifier = new(Policy);

    [Fact]
    public void Path_to_an_unsigned_root_or_for_another_size_is_refused()
    {
        var (genuine, forged) = (_ledger.Proof(3, 10), MemoryLedger.Of(10, changed: 3).Proof(3, 10, Key("outsider")));
        _verifier.Verify(Bytes("entry 3"), LedgerProof.Parse($"{genuine}"));

        Fails(LedgerFailure.Untrusted, () => _verifier.Verify(Bytes("other"), forged));
        Fails(LedgerFailure.Mismatch, () => _verifier.Verify(Bytes("other"), new LedgerProof(3, forged.Path, genuine.Checkpoint)));
        Fails(LedgerFailure.Mismatch, () => _verifier.Verify(Bytes("entry 3"), new LedgerProof(3, genuine.Path, _ledger.Checkpoint(11))));
        Fails(LedgerFailure.Untrusted, () => _verifier.Advance(MemoryLedger.Of(1, originId: "staging/1").Checkpoint(1), []), "origin");
    }

    [Fact]
    public void Growth_from_size_zero_needs_an_empty_proof_and_the_empty_root()
    {
        var (next, wrong) = (_ledger.Checkpoint(5), LedgerCheckpoint.Unsigned($"{Origin}/1", 0, _ledger.Root(1)));
        Fails(LedgerFailure.Mismatch, () => new LedgerVerifier(Policy, wrong).Advance(next, []));
        _verifier.Advance(_ledger.Checkpoint(0), []);
        Fails(LedgerFailure.Mismatch, () => _verifier.Advance(next, [_ledger.Root(1)]));
        _verifier.Advance(next, []);
        Fails(LedgerFailure.Mismatch, () => _verifier.Advance(_ledger.Checkpoint(9), []));
        _verifier.Advance(_ledger.Checkpoint(9), Merkle.ConsistencyPath(5, 9).ConvertAll(_ledger.HashOf));
    }

    [Fact]
    public void Key_counts_once_whatever_its_names_lines_and_signature_types()
    {
        var (hybrid, alias) =
            (SigningKey.Generate("pq", postQuantum: true), VerifyingKey.FromBytes("alias", Key("n1").PublicKey.Bytes.Span));
        var verifier = new LedgerVerifier(LedgerPolicy.Create(Origin, 2, [hybrid.PublicKey, Key("n1").PublicKey]));
        var complete = _ledger.Checkpoint(1, Key("n1"), hybrid);

        Fails(LedgerFailure.Malformed, () => LedgerPolicy.Create(Origin, 2, [Key("n1").PublicKey, alias]), "same name or key");
        Fails(LedgerFailure.Untrusted, () => verifier.Advance(_ledger.Checkpoint(1, Key("n1"), Key("n1")), []));
        Fails(LedgerFailure.Untrusted, () => verifier.Advance(_ledger.Checkpoint(1, hybrid), []));
        var stripped = LedgerCheckpoint.Parse($"{complete}"[..$"{complete}".LastIndexOf('—')]);
        var ofOtherTree = $"{_ledger.Checkpoint(2, hybrid)}".Split('\n')[^2];
        Fails(LedgerFailure.Untrusted, () => verifier.Advance(stripped, []));
        Fails(LedgerFailure.Untrusted, () => verifier.Advance(stripped.With([ofOtherTree, "\n"]), []));
        verifier.Advance(complete, []);
    }

    [Fact]
    public void Retired_key_counts_only_up_to_the_size_of_its_retirement()
    {
        var verifier = new LedgerVerifier(LedgerPolicy.Parse($"{Policy.FollowedBy(PolicyOf("n2 n3 n4", version: 2), after: 10)}"));
        verifier.Verify(Bytes("entry 0"), _ledger.Proof(0, 10));
        verifier.Verify(Bytes("entry 0"), _ledger.Proof(0, 11, Key("n2"), Key("n4")));
        Fails(LedgerFailure.Untrusted, () => verifier.Verify(Bytes("entry 0"), _ledger.Proof(0, 11)));
        Fails(LedgerFailure.Untrusted, () => verifier.Verify(Bytes("entry 0"), _ledger.Proof(0, 10, Key("n1"), Key("n4"))));
    }

    [Fact]
    public async Task Retired_keys_sign_neither_the_present_nor_a_change_but_current_keys_may_change_at_a_smaller_size()
    {
        var verifier = new LedgerVerifier(PolicyOf("old", 1).FollowedBy(PolicyOf("n1 n2", version: 2), after: 100));
        var source = new MemoryLedger([ReservedEntries.Policy(PolicyOf("x", 1, version: 3))]);
        var retired = source.Checkpoint(1, Key("old"));
        Fails(LedgerFailure.Untrusted, () => verifier.Advance(retired, []), "retired");
        await FailsAsync(LedgerFailure.Untrusted, Advance("checkpoint", retired), "retired");
        await FailsAsync(LedgerFailure.Untrusted, Advance("policy/3", new LedgerProof(0, [], retired, source.Entries[0])), "retired");
        await Advance("policy/3", new LedgerProof(0, [], source.Checkpoint(1), source.Entries[0]));
        Assert.Equal(3, verifier.Policy.Version);
        await FailsAsync(
            LedgerFailure.Loss, new LedgerVerifier(verifier.Policy, MemoryLedger.Of(200, originId: "0").Checkpoint(200)).Advance(source));

        Task Advance(string changed, object text)
        {
            source.Alter = (path, bytes) => path == changed ? Bytes($"{text}") : bytes;
            return verifier.Advance(source);
        }
    }

    [Theory]
    [InlineData(1)]
    [InlineData(2)]
    [InlineData(3)]
    public Task Audit_fails_if_the_ledger_runs_another_policy_with_the_same_signers(int version) => FailsAsync(
        LedgerFailure.Untrusted,
        new LedgerVerifier(PolicyOf("n1 n2", version: 2)).Audit(new MemoryLedger([ReservedEntries.Policy(PolicyOf("n1 n2", 1, version))])));

    [Fact]
    public Task Corrupt_checkpoint_of_the_verifier_accuses_no_signer() => FailsAsync(
        LedgerFailure.Untrusted,
        new LedgerVerifier(Policy, LedgerCheckpoint.Unsigned($"{Origin}/1", 5, _ledger.Root(4))).Advance(_ledger),
        "no evidence");

    [Theory]
    [InlineData(true, LedgerFailure.Untrusted)]
    [InlineData(false, LedgerFailure.Malformed)]
    public async Task Change_of_policy_must_be_a_reserved_entry_that_the_old_keys_have_signed(bool isReserved, LedgerFailure failure)
    {
        var hostile = PolicyOf("x", quorum: 1, version: 2);
        var source = new MemoryLedger([isReserved ? ReservedEntries.Policy(hostile) : Bytes(hostile.Text)]);
        var change = new LedgerProof(0, [], isReserved ? source.Checkpoint(1, Key("x")) : source.Checkpoint(1), source.Entries[0]);
        source.Alter = (path, bytes) => path == "policy/2" ? Bytes($"{change}") : bytes;
        await FailsAsync(failure, _verifier.Advance(source));
    }

    [Theory]
    [InlineData(700, 5, "1", LedgerFailure.Fork)]
    [InlineData(600, 599, "1", LedgerFailure.Fork)]
    [InlineData(599, -1, "1", LedgerFailure.Stale)]
    [InlineData(599, -1, "2", LedgerFailure.Loss)]
    [InlineData(700, 599, "2", LedgerFailure.Loss)]
    public async Task History_that_does_not_extend_the_checkpoint_is_reported(int size, int changed, string origin, LedgerFailure failure)
    {
        var (accepted, other) = (await _verifier.Advance(_ledger), MemoryLedger.Of(size, changed, origin));
        await FailsAsync(failure, _verifier.Advance(other));
        await FailsAsync(failure, new LedgerVerifier(Policy).Confirm(accepted, other));
        Assert.Same(accepted, _verifier.Checkpoint);
        Assert.Equal(1000, (await _verifier.Advance(MemoryLedger.Of(1000, originId: "2"))).Size);
    }

    [Fact]
    public async Task Successor_with_three_levels_of_tiles_extends_the_checkpoint()
    {
        await _verifier.Advance(_ledger);
        Assert.Equal(70_000, (await _verifier.Advance(MemoryLedger.Of(70_000, originId: "2"))).Size);
    }

    [Fact]
    public async Task Earlier_checkpoint_is_no_news_if_the_source_has_the_accepted_tree_but_a_fork_if_it_is_no_prefix()
    {
        var accepted = await _verifier.Advance(_ledger);
        Offer(_ledger.Checkpoint(100));
        Assert.Same(accepted, await _verifier.Advance(_ledger));
        Assert.Equal(Bytes("entry 599"), (await new LedgerVerifier(Policy, accepted).Prove(599, _ledger)).Entry);
        await new LedgerVerifier(Policy).Confirm(accepted, _ledger);
        await FailsAsync(LedgerFailure.Stale, new LedgerVerifier(Policy).Confirm(MemoryLedger.Of(600, 599).Checkpoint(600), _ledger));

        Offer(MemoryLedger.Of(100, changed: 5).Checkpoint(100));
        await FailsAsync(LedgerFailure.Fork, _verifier.Advance(_ledger));
        Offer(_ledger.Checkpoint(100, Key("outsider")));
        await FailsAsync(LedgerFailure.Untrusted, _verifier.Advance(_ledger));

        void Offer(LedgerCheckpoint checkpoint) => _ledger.Alter = (path, bytes) => path == "checkpoint" ? Bytes($"{checkpoint}") : bytes;
    }

    [Theory]
    [InlineData("1/tile/0/001")]
    [InlineData("1/tile/0/002.p/88")]
    [InlineData("1/tile/1/000.p/2")]
    [InlineData("1/tile/entries/000")]
    public async Task Altered_tile_fails_an_audit_and_is_not_blamed_on_the_signers(string tile)
    {
        _verifier.Advance(_ledger.Checkpoint(300), []);
        await Audit(LedgerFailure.Mismatch, static bytes => [.. bytes[..5], (byte)~bytes[5], .. bytes[6..]]);
        await Audit(LedgerFailure.Mismatch, static _ => null);
        await Audit(LedgerFailure.Malformed, static bytes => bytes[..^1]);
        await Audit(LedgerFailure.Malformed, static bytes => [.. bytes, 0]);

        Task Audit(LedgerFailure failure, Func<byte[], byte[]?> alter)
        {
            _ledger.Alter = (path, bytes) => path == tile ? alter(bytes!) : bytes;
            return FailsAsync(failure, _verifier.Audit(_ledger));
        }
    }
}
