using Akka.Actor;
using Akka.Smr.Aggregates;
using Akka.Smr.Aggregates.Placement;
using Akka.Smr.Product.Simulation.Runner;

namespace Akka.Smr.Product.Simulation.Actions;

/// <summary>Makes an operator's calls, and repeats them as the runbooks say. A step that does not succeed in time fails the run.</summary>
internal sealed class Administrator(ProductRun run)
{
    private const int PatienceSeconds = 45;

    private readonly SeededRandom _random = run.World.RandomOf("administrator");

    /// <summary>Makes one call. Returns null, or the reason why it has no result.</summary>
    public string? Try<T>(Host host, Func<Host, Task<T>> call, out T result)
    {
        result = default!;
        if (!host.IsRunning)
            return $"{host} is not running.";
        try
        {
            var (starts, task) = (host.Starts, call(host));
            run.Wait(2 * PatienceSeconds, () => task.IsCompleted || host.Starts != starts || host.Node.State == NodeState.Down);
            if (!task.IsCompleted)
                return $"The call through {host} has not ended.";
            result = task.GetAwaiter().GetResult();
            return null;
        }
        catch (AkkaException refused)
        {
            return $"{host}: {refused.Message}";
        }
    }

    /// <summary>Repeats an attempt until it returns no problem.</summary>
    public void Until(string step, Func<string?> attempt, int minAttempts = 3)
    {
        var (end, last) = (run.World.Now + TimeSpan.FromSeconds(PatienceSeconds), "");
        for (var attempts = 1; attempt() is { } problem; attempts++)
        {
            if (problem != last)
                run.Note($"{step}: {last = problem}");
            run.Require(run.World.Now < end || attempts < minAttempts, $"stuck: {step}", problem);
            run.Wait(Math.Min(0.25 * attempts, 2));
        }
    }

    /// <summary>Repeats a call through random nodes, by default the primary's servers, until its result has no problem.</summary>
    public T Call<T>(string step, Func<Host, Task<T>> call, Func<T, string?>? problem = null, IReadOnlyList<Host>? through = null)
    {
        T result = default!;
        Until(step, () => Try(Any(through), call, out result) ?? problem?.Invoke(result));
        return result;
    }

    public void Do(string step, Func<Host, Task> call, IReadOnlyList<Host>? through = null, string? doneIfRefusedAs = null) =>
        Until(step, () =>
        {
            var refusal = Try(Any(through), host => Completion(call(host)), out _);
            return doneIfRefusedAs is not null && refusal?.Contains(doneIfRefusedAs, StringComparison.Ordinal) == true ? null : refusal;
        });

    public T Done<T>(string step, Func<Host, Task<SmrResult<T>>> call, IReadOnlyList<Host>? through = null) =>
        Call(step, call, static result => result.IsDone ? null : $"{result.Outcome}: {result.Detail}", through).Value!;

    /// <summary>Picks a node, and prefers one that runs.</summary>
    public Host Any(IReadOnlyList<Host>? among = null) => _random.Shuffle(among ?? run.Fleet.Primaries).MaxBy(host => host.IsRunning)!;

    public RegionPlan PlanOf(string region) => Done("read the plan", host => host.Smr.Region(region).Plan());

    /// <summary>Adds a server to each group outside regions of which it is no working voter, and discards old data if advised.</summary>
    public void AddToGroups(Host server)
    {
        var (isWitness, address) = (run.Fleet[server].IsWitness, run.Fleet.AddressOf(server));
        foreach (var group in run.Groups)
        {
            Until("add a member", () =>
            {
                if (Try(server, host => host.Smr.Status(group), out var own) is null && own is { IsHealthy: true, Leader: not null }
                    && own.Members.Any(member => member.Name == server.Name && member.Kind == (isWitness ? "witness" : "voter")))
                    return null;
                if (own is not null && SupersededNodes.MustBeDiscarded(run, own) && SupersededNodes.TryDiscard(run, own) is { } refusal)
                    return refusal;
                return Try(Any(), host => Add(host.Smr.Client(group)), out var added)
                    ?? (added.IsDone ? null : $"{group}, {server}: {added.Detail} Its status: {own?.Role} {own?.Fault}");
            });
        }

        Task<SmrResult<bool>> Add(SmrClient group) =>
            isWitness ? group.AddWitness(server.Name, address) : group.AddMember(server.Name, address);
    }

    /// <summary>Resumes all timers and effects. The operator sometimes forgets that for a while, or does it twice.</summary>
    public void Resume(SeededRandom random)
    {
        run.Wait(random.Pick([0, 0, 3]));
        for (var times = random.Pick([1, 1, 2]); times > 0; times--)
        {
            run.Groups.ForEach(group => Done("resume a group", host => host.Smr.Client(group).ResumeAfterRestore()));
            run.Regions.ForEach(region => Done("resume a region", host => run.Forks.Exists(fork => fork.Damaged.Contains(region))
                ? host.Smr.Region(region).ResumeWithPartialTransactions()
                : host.Smr.Region(region).ResumeAfterRestore()));
        }
    }

    private static async Task<bool> Completion(Task task)
    {
        await task.ConfigureAwait(false);
        return true;
    }
}
