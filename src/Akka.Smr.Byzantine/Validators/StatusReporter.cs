using Akka.Event;
using Akka.Smr.Byzantine.Consensus;
using Akka.Smr.Byzantine.Transport;
using Akka.Smr.Runtime;

namespace Akka.Smr.Byzantine.Validators;

/// <summary>Judges whether a validator can serve requests, for its health check, its metrics and the tool.</summary>
internal sealed class StatusReporter(ValidatorContext context, CatchUp catchUp, RequestPool pool, ValidatorMonitor monitor)
{
    private const int StalledAfterTimeouts = 15;

    private SmrClient? _replica;
    private Task<GroupStatus>? _replicaStatus;
    private string? _replicaFault;
    private string? _halt;

    public bool IsHalted => _halt is not null;

    public string? Problem => monitor.Status.Problem;

    public void OnOpened(SmrClient replica)
    {
        (_replica, monitor.IndexAtStart) = (replica, context.Blocks.Head.LastIndex);
        monitor.Opened.TrySetResult();
    }

    public void Halt(Exception cause)
    {
        _halt = $"The validator {context.Key.Name} has halted. {cause.Message}";
        context.Log.Error(cause, "Group {0}: {1}", context.Genesis.Name, _halt);
        monitor.Opened.TrySetException(
            cause is IOException ? new IOException($"The validator {context.Key.Name} cannot start. {cause.Message}", cause) : cause);
        Publish(height: null);
    }

    public void Publish(HeightDriver? height)
    {
        if (_replicaStatus is { IsCompletedSuccessfully: true })
            _replicaFault = _replicaStatus.Result.Fault;
        if (_replicaStatus is not { IsCompleted: false })
            _replicaStatus = _replica?.Status();
        monitor.Status = ValidatorStatus.From(context.Key.Name, Describe(height), context.Evidence.All, context.Membership);
        monitor.FormatWarning =
            height is null ? null : context.Levels.DescribeObstacles(height.Committee, height.Rules.TimeAt(context.UtcTicks));
        NodeWarnings.Of(context.System)
            .Set(WarningOwner.Group(context.Genesis.Name), nameof(Validator), monitor.Status.Problem ?? monitor.Status.Warning);
    }

    public void Answer(ReceivedFrame request, HeightDriver? height)
    {
        var status = Describe(height);
        status.Request = request.Frame.StatusRequest;
        status.Evidence.Add(context.Evidence.All.Select(static evidence => evidence.ToWire()));
        request.Link.Send(new Wire.Frame { Status = status });
    }

    private Wire.Status Describe(HeightDriver? height) => new()
    {
        Height = context.Blocks.Head.Height,
        Round = height?.Round ?? 0,
        RosterNumber = context.Membership.Number,
        Pending = pool.Count,
        Missing = { IsHalted ? [] : catchUp.Missing.Select(static key => key.Name) },
        Problem = _halt ?? ProblemOf(height) ?? "",
        IsStopped = IsHalted || _replicaFault is not null,
        LedgerWarning = context.Setup.Application?.Warning ?? "",
    };

    private string? ProblemOf(HeightDriver? height)
    {
        if (_replicaFault is not null)
            return $"Its replica has a fault. Deleting \"replica\" in the data folder rebuilds it from the blocks. {_replicaFault}";
        if (height is null || catchUp.IsFarBehind)
            return "It is catching up.";
        if (height.Committee.Self < 0)
            return "The roster does not list its key, so it does not vote. Amend the roster, or stop it.";
        var (count, missing) = (context.Membership.Validators.Count, catchUp.Missing.ToList());
        if (count - missing.Count < Quorums.Of(count))
        {
            var causes = missing.Select(key => $"{key.Name}: {context.Network.ProblemOf(key) ?? "It is silent or behind."}");
            return $"It needs {Quorums.Of(count)} of the {count} validators. {string.Join(' ', causes)}";
        }

        if (context.Heartbeats.ClockProblem is { } clock)
            return clock;
        if (catchUp.UnreadableBlock is { } unreadable)
            return $"It still votes, but cannot read its block {unreadable}. Create a key in a new folder, and amend the roster.";
        if (!context.Copies.MayVote)
            return "It is asking a quorum whether its key is in use elsewhere.";
        if (context.ResultCheck.Dissenters.ToList() is var dissenters && count - dissenters.Count < Quorums.Of(count))
        {
            return $"Its results differ from those of {string.Join(", ", dissenters.Select(static key => key.Name))}, so no quorum shares "
                + "them. Run one build with deterministic handlers on all validators.";
        }

        return height.Elapsed < StalledAfterTimeouts * context.Membership.Roster.RoundTimeout ? null
            : $"Block {height.Committee.Height} is not complete after {height.Elapsed.TotalSeconds:F0} s. {height.LastObjection}".TrimEnd();
    }
}
