using System.Buffers.Binary;
using Akka.Smr.Ledger.Clients;
using Akka.Smr.Ledger.Protos;
using Akka.Smr.Ledger.Store;
using Akka.Smr.Ledger.Verification;
using Akka.Smr.Runtime.Randomness;
using Google.Protobuf;

namespace Akka.Smr.Ledger.Signing;

/// <summary>A member's part in the <see cref="SigningRounds"/>. It is the only code that signs a checkpoint.</summary>
internal sealed class Signer(LedgerCalls calls, bool keepsOrigin)
{
    private const string Altered = "Its copy of the ledger does not extend the tree that was agreed or signed. It was altered or rolled "
        + "back. Keep its data as evidence, and replace the member.";

    private readonly RandomSource _random = RandomSource.For(calls.System, "ledger votes");
    private readonly SignerMemory _memory = SignerMemory.Of(calls.System);
    private (string Name, string Address)? _member;
    private Ballot? _ballot;
    private bool _isCast;

    /// <summary>Why this member refuses to sign; null if it signs.</summary>
    public string? Problem => _ballot?.Root.IsEmpty == true ? Altered : null;

    /// <summary>Returns true if this member was the first to vote for the root of a head's round.</summary>
    public bool HasVotedFirst(Head head) =>
        head.Votes.FirstOrDefault(vote => vote.Round == head.Round.Number && vote.Root == head.Round.Root)?.Member == _member?.Name;

    /// <summary>Votes or signs if a head calls for it. Returns the log index of the last command, or zero if it sent none.</summary>
    public async Task<long> Step(Head head, long index, IReadOnlyList<SigningKey> keys, CancellationToken cancellation)
    {
        var round = head.Round;
        if (_ballot is not { Root.IsEmpty: false } || _ballot.Subject != SubjectOf(head)
            || (!round.Root.IsEmpty && round.Root != _ballot.Root))
        {
            // A replica lags while it is repaired. Only the group's state shows a rollback.
            if (_memory.HasVotedAfter(head) && await calls.Head(null, cancellation).ConfigureAwait(false) is var current
                && SubjectOf(current.Head) != SubjectOf(head))
                return current.Index;
            var query = new CheckTree { Process = calls.Process, Signed = _memory.SignedUnder(head.Origin) };
            var (own, at) = await calls.Query<CheckedTree>(query, index, cancellation).ConfigureAwait(false);
            if (SubjectOf(own!.Head) != SubjectOf(head))
                return at;
            var isAllowed = !own.Root.IsEmpty && _memory.TryVote(head, own.Root);
            if (new Ballot(SubjectOf(head), isAllowed ? own.Root : ByteString.Empty) is var ballot && ballot != _ballot)
                (_ballot, _isCast) = (ballot, false);
        }

        // A rollback of the other members can lose a vote.
        _isCast &= round.IsPublished || head.Votes.Any(vote => vote.Member == _member?.Name && vote.Round == round.Number);
        long last = 0;
        foreach (var key in _isCast ? [] : keys)
            last = await Cast(head, key, cancellation).ConfigureAwait(false);
        _isCast = true;
        if (last > 0 || round.IsPublished || round.Root.IsEmpty || round.Root != _ballot!.Root)
            return last;

        _memory.OnSigning(head.Origin, new TreeHead { Size = round.Size, Root = round.Root });
        var checkpoint = LedgerCheckpoint.Unsigned(head.Origin, round.Size, round.Root.Span);

        // The keys sign in order, so every checkpoint has a key that all members list first.
        foreach (var key in keys.Where(key => round.Signatures.All(signature => signature.Key != key.Name)))
        {
            var signature = new SignatureLines { Key = key.Name, Lines = key.SignatureLines(checkpoint) };
            var command = new SignCheckpoint { Round = round.Number, Signature = signature };
            (_, last) = await calls.Execute(command, cancellation).ConfigureAwait(false);
        }

        return last;
    }

    private static (ByteString, ByteString) SubjectOf(Head head) => (Statements.OfRound(head), head.PoliciesHash);

    private async Task<long> Cast(Head head, SigningKey key, CancellationToken cancellation)
    {
        var (name, address) = _member ??= await calls.Transport.DescribeMember(cancellation).ConfigureAwait(false);
        var vote = new Vote
        {
            Origin = head.Origin,
            Round = head.Round.Number,
            Key = key.Name,
            Member = name,
            Address = address,
            Process = keepsOrigin ? BinaryPrimitives.ReadUInt64LittleEndian(Statements.HashOf(address).Span) : calls.Process,
            Nonce = _random.NextULong(),
            Root = _ballot!.Root,
            Problem = Problem ?? "",
            Subject = Statements.OfRound(head),
        }.ToByteString();
        var command = new CastVote { Vote = vote, Signature = ByteString.CopyFrom(key.Sign(Statements.OfVote(vote))) };
        return (await calls.Execute(command, cancellation).ConfigureAwait(false)).Index;
    }

    private sealed record Ballot((ByteString, ByteString) Subject, ByteString Root);
}
