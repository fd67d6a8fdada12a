using System.Globalization;
using System.Security.Cryptography;
using Akka.Smr.Ledger.Protos;
using Akka.Smr.Ledger.Verification;
using Akka.Smr.Ledger.Verification.Formats;
using Akka.Smr.Ledger.Verification.Trees;
using Akka.Smr.StateMachines;
using Google.Protobuf;

namespace Akka.Smr.Ledger.Store;

/// <summary>
/// Turns the growing tree into checkpoints, so that no key signs two inconsistent trees under one origin. A round fixes a size. Each member
/// votes for the root that its own replica has. Only a root that a quorum of keys has voted for is signed, so an altered replica signs
/// nothing.
/// </summary>
/// <remarks>
/// <para>
/// A record on disk cannot protect a key, because it is wiped, rolled back or cloned with the disk. The memory of running processes does.
/// An agreement needs a majority of the roster, and names the next roster, as in dynamic voting. A process votes for one content in each
/// round. Two copies of this state share their roster, so at most one of them can agree on a different next round. A copy without that
/// majority starts a new origin, whose id is derived from its own roster.
/// </para>
/// <para>
/// If the policy has witnesses, their memory is the guard instead. A copy without that majority starts a new roster under the same origin.
/// Keys may then sign an inconsistent tree, but no witness cosigns it, so it is not published.
/// </para>
/// <para>No handler reads a stored hash, so all replicas have the same head even if their trees differ.</para>
/// </remarks>
internal sealed class SigningRounds(
    Table<string, byte[]> meta, StoredTree tree, StoredPolicies policies, PublishedTrees published, ReplicatedTimers timers,
    ApplyContext apply)
{
    private const int MaxVoteBytes = 1200;
    private const int MaxVotes = 24;
    private const string HeadKey = "head";
    private const string OpenKey = "open";
    private const string SealTimer = "seal";
    private const string RosterTimer = "roster";

    private static readonly TimeSpan SealDelay = TimeSpan.FromMilliseconds(250);
    private static readonly TimeSpan RosterTimeout = TimeSpan.FromSeconds(3);
    private static readonly TimeSpan WitnessTimeout = TimeSpan.FromSeconds(30);

    public Head Head => Head.Parser.ParseFrom(meta.Get(HeadKey) ?? []);

    /// <summary>True if the head has an origin. It has its own row, so that an append need not parse the head.</summary>
    public bool IsOpen => meta.Contains(OpenKey);

    /// <summary>Returns the checkpoint of an unpublished round, with the signatures and cosignatures that it has.</summary>
    public static LedgerCheckpoint CheckpointOf(Head head) => LedgerCheckpoint.Unsigned(head.Origin, head.Round.Size, head.Round.Root.Span)
        .With(new[] { head.Round.Signatures, head.Round.Cosignatures }
            .SelectMany(static kind => kind.Select(static one => one.Lines).Order(StringComparer.Ordinal)));

    /// <summary>Returns the handler of a command that changes the head.</summary>
    public Func<T, object?> Handler<T>(Action<Head, T> change) => command =>
    {
        var head = Head;
        change(head, command);
        meta[HeadKey] = head.ToByteArray();
        return new EntryIndex { Index = tree.Size };
    };

    /// <summary>Appends entries of the application, or throws if one is invalid. Returns the first index.</summary>
    public long Append(IEnumerable<ByteString> entries) => Append(entries.Select(static entry =>
        LedgerEntry.FindProblem(entry.Span) is { } problem ? throw new InvalidOperationException(problem) : entry.ToByteArray()));

    /// <summary>Appends entries, for which a round starts soon even if no client asks for one. Returns the first index.</summary>
    public long Append(params IEnumerable<byte[]> entries)
    {
        if (!timers.IsTimerActive(SealTimer))
            timers.StartSingleTimer(SealTimer, new Seal(), SealDelay);
        return tree.Append(entries);
    }

    /// <summary>
    /// Accepts a policy while there is no origin: for a new ledger, or because a restored state has retired keys. Otherwise it must end the
    /// origin, because no witness or key of that origin has agreed to it.
    /// </summary>
    public void SetPolicy(Head head, SetPolicy command)
    {
        var (policy, member) = (policies.ParseProposed(command.Policy), apply.Caller ?? command.Member);
        if (head.Origin.Length == 0)
        {
            if (policies.TryReplace(head, policy, member, Math.Max(head.Founders, command.Members)))
                StartRound(head);
        }
        else if (command.OriginToEnd == head.Origin && policies.MayEndOrigin && policies.TryReplace(head, policy, member, command.Members))
        {
            CloseOrigin(head, "policy");
        }
    }

    public void Approve(Head head, ApprovePolicy command)
    {
        policies.Approve(head, command);
        Seal(head);
    }

    /// <summary>Starts a round if there is something new, now or after the current one.</summary>
    public void Seal(Head head)
    {
        if (head.Round is not { } round)
            return;
        head.IsNextRoundDue = tree.Size > round.Size || policies.HasApprovedChange || !RosterOf(head).SequenceEqual(round.Roster);

        // A witness cosigns no smaller tree than it has seen, even a consistent one, so a round must not wait for ever.
        var isOverdue = round.SignedAt > 0 && apply.UtcNow.Ticks - round.SignedAt > WitnessTimeout.Ticks;
        if (head.IsNextRoundDue && (round.IsPublished || isOverdue))
            StartRound(head);
    }

    /// <summary>Records a vote. A late one still admits its process to the next roster, or reports its problem.</summary>
    public void Count(Head head, CastVote command)
    {
        var vote = Vote.Parser.ParseFrom(command.Vote);
        if (command.Vote.Length > MaxVoteBytes || vote.Root.Length is not (0 or Merkle.HashBytes)
            || policies.Signing?.SignerNamed(vote.Key)?.Verify(Statements.OfVote(command.Vote), command.Signature.Span) != true)
            throw new InvalidOperationException("The vote is malformed, or not signed by a key of the policy.");

        // On validators, a faulty member could otherwise invent a majority of the roster, and end each origin.
        if (apply.Caller is { } caller && vote.Member != caller)
            throw new InvalidOperationException($"The client {caller} can vote only under its own name.");
        if (vote.Origin != head.Origin || vote.Round > head.Round.Number
            || (vote.Round == head.Round.Number && vote.Subject != Statements.OfRound(head))
            || head.Votes.Any(other => other.Key == vote.Key && other.Member == vote.Member && other.Round > vote.Round))
            return;
        RemoveVotes(head, other => other.Key == vote.Key && other.Member == vote.Member);
        head.Votes.Add(vote);
        if (head.Votes.Count > MaxVotes)
            head.Votes.Remove(head.Votes.GroupBy(static one => one.Key).MaxBy(static ofKey => ofKey.Count())!.First());
        TryAgree(head, waitsForRoster: true);
        if (!RosterOf(head).SequenceEqual(head.Round.Roster))
            Seal(head);
    }

    public void EndOrigin(Head head, EndOrigin command)
    {
        if (command.Round == head.Round?.Number && !timers.IsTimerActive(RosterTimer))
            TryAgree(head, waitsForRoster: false);
    }

    public void Sign(Head head, SignCheckpoint command)
    {
        if (head.Round is not { Root.IsEmpty: false, IsPublished: false } round || round.Number != command.Round)
            return;
        var (policy, unsigned) = (policies.Signing!, LedgerCheckpoint.Unsigned(head.Origin, round.Size, round.Root.Span));
        if (command.Signature is { } signature && round.Signatures.All(other => other.Key != signature.Key))
            AddSignature(round, policy, signature.Key, unsigned.With([signature.Lines]));
        else if (round.SignedAt > 0 && command.Cosignature is { } given && round.Cosignatures.All(other => other.Key != given.Key))
            AddCosignature(round, policy, given.Key, unsigned.With([given.Lines]));
        else
            return;
        if (round.Signatures.Count < policy.Quorum)
            return;
        if (round.Cosignatures.Count < policy.WitnessQuorum)
        {
            round.SignedAt = round.SignedAt > 0 ? round.SignedAt : apply.UtcNow.Ticks;
            return;
        }

        var checkpoint = CheckpointOf(head);
        published.Publish(checkpoint);
        (round.IsPublished, round.SignedAt) = (true, 0);
        round.Signatures.Clear();
        round.Cosignatures.Clear();

        // New keys sign at once, for verifiers that know only them.
        if (policies.TryRetire(head, checkpoint))
            StartRound(head);
        else if (head.IsNextRoundDue)
            Seal(head);
    }

    /// <summary>Ends the origin in a group that is restored, recovered or promoted, because it may have lost signed entries.</summary>
    public void Succeed(Head head, Succession succession)
    {
        // The timers have no effect outside the ledger.
        succession.SuspendsScheduledWork = false;
        (head.ForkIndex, head.Founders) = (succession.ForkIndex, succession.Members.Count);
        CloseOrigin(head, succession.IsRecovery ? "recovery" : "restore");
    }

    /// <summary>Returns the latest process of each member that signs.</summary>
    private static IEnumerable<ulong> RosterOf(Head head) => head.Votes.Reverse().DistinctBy(static vote => vote.Member)
        .Where(static vote => !vote.Root.IsEmpty).Select(static vote => vote.Process).Distinct().Order();

    private static void RemoveVotes(Head head, Func<Vote, bool> isObsolete)
    {
        foreach (var vote in head.Votes.Where(isObsolete).ToList())
            head.Votes.Remove(vote);
    }

    private static void AddSignature(Round round, LedgerPolicy policy, string name, LedgerCheckpoint signed)
    {
        if (policy.SignerNamed(name) is not { } key || !key.HasSigned(signed))
            throw new InvalidOperationException("The signature is not that of the agreed checkpoint by a key of the policy.");
        round.Signatures.Add(new SignatureLines { Key = name, Lines = signed.LinesOf(key) });
    }

    private static void AddCosignature(Round round, LedgerPolicy policy, string name, LedgerCheckpoint signed)
    {
        var line = policy.Witnesses.FirstOrDefault(witness => witness.Name == name)?.CosignatureIn(signed)
            ?? throw new InvalidOperationException("The cosignature is not that of the agreed checkpoint by a witness of the policy.");
        round.Cosignatures.Add(new SignatureLines { Key = name, Lines = line });
    }

    private void CloseOrigin(Head head, string cause)
    {
        if (head.Origin.Length > 0)
            (head.PreviousOrigin, head.Origin, head.Cause) = (head.Origin, "", cause);
        meta.Remove(OpenKey);
        head.Replacements.Clear();
        head.Roster.Clear();
        head.Votes.Clear();
        if (head.Round is not null)
            StartRound(head);
    }

    private void StartRound(Head head)
    {
        var (policy, last) = (policies.Signing!, head.Round?.Number ?? 0);

        // A member that has changed its key gets one round to vote with the new one.
        RemoveVotes(head, vote => vote.Round < last && policy.SignerNamed(vote.Key) is null);
        if (head.Origin.Length > 0)
            policies.AppendApproved(head);
        (head.Round, head.IsNextRoundDue) = (new Round { Number = last + 1, Size = tree.Size, Roster = { RosterOf(head) } }, false);
    }

    private void TryAgree(Head head, bool waitsForRoster)
    {
        var (round, quorum) = (head.Round, policies.Signing!.Quorum);
        var votes = head.Votes.Where(vote => vote.Round == round.Number && !vote.Root.IsEmpty).GroupBy(static vote => vote.Root)
            .Where(same => same.DistinctBy(static vote => vote.Key).Count() >= quorum).MaxBy(static same => same.Count());
        if (votes is null || !round.Root.IsEmpty)
            return;
        if (IsMajority(votes.Select(static vote => vote.Process)))
        {
            (round.Root, head.Agreed) = (votes.Key, new TreeHead { Size = round.Size, Root = votes.Key });
            AdoptRoster(head);
        }
        else if (!waitsForRoster || !IsMajority(RosterOf(head)))
        {
            RemoveVotes(head, vote => !votes.Contains(vote));
            if (head.Origin.Length == 0 || policies.Signing.WitnessQuorum == 0)
                BeginOrigin(head);
            StartRound(head);
            AdoptRoster(head);
        }
        else if (!timers.IsTimerActive(RosterTimer))
        {
            timers.StartSingleTimer(RosterTimer, new EndOrigin { Round = round.Number }, RosterTimeout);
        }

        bool IsMajority(IEnumerable<ulong> processes) => 2 * head.Roster.Intersect(processes).Count() > head.Roster.Count;
    }

    private void BeginOrigin(Head head)
    {
        var (previous, cause) = head.Origin.Length > 0 ? (head.Origin, "restart")
            : (head.PreviousOrigin, head.Cause.Length > 0 ? head.Cause : "bootstrap");
        var (policy, time) = (policies.Latest!, apply.UtcNow.ToString("yyyyMMdd'T'HHmmssfff'Z'", CultureInfo.InvariantCulture));
        var unique = SHA256.HashData([.. head.Votes.SelectMany(static vote => vote.ToByteArray())]);
        head.Origin = $"{policy.Origin}/{time}-{Convert.ToHexStringLower(unique, 0, 8)}";
        tree.Append(ReservedEntries.Origin(head.Origin, previous, tree.Size, cause, policy));
        meta[OpenKey] = [];
    }

    private void AdoptRoster(Head head)
    {
        timers.Cancel(RosterTimer);
        head.Roster.Clear();
        head.Roster.Add(head.Round.Roster);
    }
}
