using Akka.Smr.Product.Simulation.Oracle;

namespace Akka.Smr.Product.Simulation.Checks;

/// <summary>One command of the probe.</summary>
internal sealed record ProbeWrite(string Group, int Number, string Node, TimeSpan SentAt)
{
    public SmrResult<int>? Result { get; set; }

    public TimeSpan AnsweredAt { get; set; }

    public bool IsLost { get; set; }

    /// <summary>Returns true if a repeated command is this very command. Its number is unique in the run.</summary>
    public bool Is(RepeatedCommand command) =>
        command.WasSent(Node, SentAt, AnsweredAt) && command.Contains(nameof(AppendNumber)) && command.Contains($"\"Number\":{Number},");
}

/// <summary>A local read at either site.</summary>
internal sealed record ProbeRead(string Group, Host Host, TimeSpan At, int[] Numbers);

/// <summary>Compares what the probe's clients were told with the lists that its groups have, and with the reports of forks.</summary>
internal sealed class ProbeHistory(IRun run)
{
    public List<ProbeWrite> Writes { get; } = [];

    /// <summary>The local reads that the current history must contain.</summary>
    public List<ProbeRead> Reads { get; } = [];

    /// <summary>Judges the lists, which were read after a given time. A fork is passed once, when it has ended.</summary>
    public void Judge(Dictionary<string, int[]> lists, TimeSpan readAt, Fork? fork)
    {
        foreach (var (group, list) in lists)
        {
            var possible = Writes.Where(write => write.Group == group && !write.IsLost && !IsRejectedForGood(write));
            var foreign = list.Except(possible.Select(static write => write.Number)).ToList();
            if (foreign.Count > 0)
                run.Fail("probe: refused, lost or foreign write", $"{group} has {string.Join(", ", foreign)}.");
            if (list.CountBy(static number => number).FirstOrDefault(static count => count.Value > 1) is { Value: > 1 } twice)
                run.Fail("probe: applied twice", $"{group} has {twice.Key} {twice.Value} times.");
        }

        var lost = Writes.FindAll(write => write is { IsLost: false, Result: { IsDone: true } result } && write.AnsweredAt < readAt
            && lists[write.Group].ElementAtOrDefault(result.Value - 1) != write.Number);
        foreach (var write in lost)
        {
            write.IsLost = fork is not null && (Covers(fork, write) || (fork.Previous is { } previous && Covers(previous, write)));
            if (!write.IsLost)
                run.Fail("probe: lost write", $"No report covers {write}.");
        }

        foreach (var read in Reads.Where(read => read.At < readAt))
        {
            if (lists[read.Group].Take(read.Numbers.Length).ToList() is var kept && !kept.SequenceEqual(read.Numbers))
                run.Fail("probe: local read", $"{read} has returned {string.Join(' ', read.Numbers)}, not {string.Join(' ', kept)}.");
        }

        if (fork is { Kind: not ForkKind.Recovery, Damaged.Count: 0 })
            JudgeCut(fork, lost.MinBy(static write => write.AnsweredAt));
    }

    private bool IsRejectedForGood(ProbeWrite write) =>
        write.Result is { } result && RepeatedCommand.IsRejectedForGood(run, result.Outcome, result.Rejection, result.Detail, write.Is);

    private void JudgeCut(Fork fork, ProbeWrite? firstLost)
    {
        foreach (var kept in Writes.Where(write => write is { IsLost: false, Result.IsDone: true } && write.AnsweredAt < fork.StartedAt))
        {
            if (kept.Result!.Value.Index > fork.Kept[kept.Group].Index)
                run.Fail("probe: kept after the cut", $"The report names {fork.Kept[kept.Group].Index}, but the group has {kept}.");
            else if (kept.SentAt > fork.LostAfter)
                run.Fail("probe: kept after the time", $"{fork.LostAfter} was to be restored, but the group has {kept}.");
            else if (kept.SentAt >= firstLost?.AnsweredAt)
                run.Fail("probe: inconsistent cut", $"The cut lacks {firstLost}, but has the later {kept}.");
        }
    }

    private static bool Covers(Fork fork, ProbeWrite write) =>
        write.SentAt <= fork.EndedAt && write.AnsweredAt >= fork.KeptBefore && fork.Kept.TryGetValue(write.Group, out var kept)
        && (write.Result!.Value.Index > kept.Index || write.Result.Value.Term > kept.Term);
}
