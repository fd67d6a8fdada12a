using Akka.Actor;
using Akka.Smr.Ledger.Clients;
using Akka.Smr.Ledger.Protos;
using Akka.Smr.Ledger.Verification;
using Akka.Smr.Ledger.Verification.Trees;

namespace Akka.Smr.Ledger.Witnessing;

/// <summary>A checkpoint for the witnesses.</summary>
/// <param name="Checkpoint">The signed checkpoint.</param>
/// <param name="Index">A log index at which the replica has its tree.</param>
/// <param name="PublishedSize">The size of the origin's last published checkpoint, which a witness most likely has.</param>
/// <param name="Round">The round that needs the cosignature; zero if the call only checks the witness.</param>
internal sealed record Submission(LedgerCheckpoint Checkpoint, long Index, long PublishedSize, long Round);

/// <summary>
/// One member's calls to one witness under one origin. They run one at a time and in the background, so that a slow witness delays neither
/// the signing nor the other witnesses.
/// </summary>
internal sealed class WitnessLink(LedgerCalls calls, WitnessProtocol protocol, LedgerWitness witness)
{
    private const int MaxRequests = 4;
    private const int MaxBackoffSteps = 4;

    private static readonly TimeSpan RetryDelay = TimeSpan.FromMilliseconds(500);
    private static readonly TimeSpan CheckInterval = TimeSpan.FromMinutes(1);

    // The running call writes the fields after this one. Only the volatile ones are read meanwhile.
    private Task _running = Task.CompletedTask;
    private volatile WitnessAnswer? _outcome;
    private volatile bool _hasCosigned;
    private (long Round, TimeSpan EndedAt)? _last;
    private long _knownSize;
    private int _failures;

    public LedgerWitness Witness => witness;

    /// <summary>True if the witness has given this member a valid cosignature, and has no problem now.</summary>
    public bool IsWorking => _hasCosigned && Problem is null;

    public string? Problem => _outcome switch
    {
        WitnessAnswer.Failed failed => $"The witness {witness.Name} at {witness.Url} {failed.Text}",
        WitnessAnswer.Inconsistent other =>
            $"The witness {witness.Name} has cosigned a tree of {other.Size} entries, which this ledger does not extend. The members were "
            + "rolled back, or a copy of them runs elsewhere. Start them with their latest volumes. To accept the loss under a new origin, "
            + "set origin-to-end or restore a backup.",
        _ => null,
    };

    /// <summary>Returns true if a call should start, for a round or, given zero, as a check.</summary>
    public bool IsDue(long round)
    {
        if (!_running.IsCompleted)
            return false;
        if (_last is not { } last)
            return true;
        var pause = _failures > 0 ? RetryDelay * (1 << (_failures - 1))
            : round > last.Round ? TimeSpan.Zero
            : round > 0 || !IsWorking ? RetryDelay
            : CheckInterval;
        return calls.Clock.Now - last.EndedAt >= pause;
    }

    public void Start(Submission submission) => _running = Run(submission);

    private async Task Run(Submission submission)
    {
        try
        {
            var answer = await Submit(submission).ConfigureAwait(false);
            if (answer is not WitnessAnswer.OtherSize || _outcome is not WitnessAnswer.Inconsistent)
                _outcome = answer;
            _failures = Problem is null ? 0 : Math.Min(_failures + 1, MaxBackoffSteps);
            _hasCosigned |= answer is WitnessAnswer.Cosigned;
            if (answer is WitnessAnswer.Cosigned cosigned && submission.Round > 0)
            {
                var lines = new SignatureLines { Key = witness.Name, Lines = cosigned.Line };
                var command = new SignCheckpoint { Round = submission.Round, Cosignature = lines };
                await calls.Execute(command, CancellationToken.None).ConfigureAwait(false);
            }
        }
        catch (AkkaException)
        {
            // The group reports its own faults, and the call is repeated.
        }
        finally
        {
            _last = (submission.Round, calls.Clock.Now);
        }
    }

    /// <summary>Submits a checkpoint. The answer is another size only if another member has submitted a later one.</summary>
    private async Task<WitnessAnswer> Submit(Submission submission)
    {
        var checkpoint = submission.Checkpoint;
        var old = Math.Min(Math.Max(_knownSize, submission.PublishedSize), checkpoint.Size);
        for (var requests = 0; requests < MaxRequests; requests++)
        {
            var query = new ReadGrowth { Process = calls.Process, Origin = checkpoint.Origin, From = old, To = checkpoint.Size };
            var proof = (await calls.Query<Chunk>(query, submission.Index, CancellationToken.None).ConfigureAwait(false)).Reply
                ?? throw new SmrRejectedException(SmrRejection.StateGone, "The origin has ended.");
            var answer = await protocol.Add(witness, old, proof.Data.Chunk(Merkle.HashBytes), checkpoint).ConfigureAwait(false);
            if (answer is not WitnessAnswer.OtherSize other)
                return answer;
            old = _knownSize = other.Size;
            if (old > checkpoint.Size)
                return await HasAgreedOn(old, submission.Index).ConfigureAwait(false) ? other : new WitnessAnswer.Inconsistent(old);
        }

        return new WitnessAnswer.Failed("names another size of the ledger in each response. Ask its operator.");
    }

    // This replica may lag, so only the group's state shows a rollback. That read costs validators a block, and is not repeated.
    private async Task<bool> HasAgreedOn(long size, long index) =>
        (await calls.Head(index, CancellationToken.None).ConfigureAwait(false)).Head.Agreed?.Size >= size
        || (_outcome is not WitnessAnswer.Inconsistent
            && (await calls.Head(null, CancellationToken.None).ConfigureAwait(false)).Head.Agreed?.Size >= size);
}
