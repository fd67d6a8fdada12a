using Xunit;
using Xunit.Abstractions;

namespace Akka.Smr.Deployment.Tests;

/// <summary>Three pods under load, which go through the steps of a test. It prints their output, and on failure their health.</summary>
internal sealed class Scenario(Orchestrator orchestrator, ITestOutputHelper output)
{
    private readonly List<Counter> _counters =
    [
        new(orchestrator, "till", canRead: true),
        new(orchestrator, "wallets/ann", canRead: true),
        new(orchestrator, "wallets/bob", canRead: true),
        .. (orchestrator.HasPackages ? "stockroom journal keys topic".Split(' ') : [])
            .Select(path => new Counter(orchestrator, path, canRead: false)),
    ];

    private List<Task> _load = [];

    public Counter Till => _counters[0];

    public async Task Run(Func<Task> steps)
    {
        using var stop = new CancellationTokenSource();
        try
        {
            await orchestrator.Add(3);
            _load = _counters.ConvertAll(counter => Task.Run(() => counter.Run(stop.Token)));
            await Disruptive("The start", static () => Task.CompletedTask);
            await steps();
            await stop.CancelAsync();
            await Task.WhenAll(_load);
        }
        catch
        {
            await stop.CancelAsync();
            foreach (var pod in orchestrator.Pods)
                output.WriteLine($"{pod.Name}: {await pod.Checks()}");
            throw;
        }
        finally
        {
            output.WriteLine(string.Join('\n', orchestrator.Log));
        }
    }

    /// <summary>Runs a step in which no call may fail.</summary>
    public async Task Orderly(string name, Func<Task> step) => Assert.Empty(await Measure(name, step));

    /// <summary>Runs a step in which calls may fail. All counts must advance afterwards.</summary>
    public Task Disruptive(string name, Func<Task> step) => Measure(name, step);

    private async Task<List<string>> Measure(string name, Func<Task> step)
    {
        orchestrator.Note($"{name}:");
        _counters.ForEach(static counter => counter.Calls.Clear());
        await step();
        await orchestrator.UntilTerminated();

        // The first of these acknowledgements may belong to a call from before the end of the step.
        var targets = _counters.ConvertAll(static counter => counter.Acknowledged + 2);
        await Polling.Until(
            $"all counts advance after: {name}",
            () => Task.FromResult(_counters.Where((one, i) => one.Acknowledged < targets[i]).Select(static one => one.Path).ToList()),
            behind => behind.Count == 0 || _load.Exists(static load => load.IsCompleted));
        await Task.WhenAll(_load.Where(static load => load.IsCompleted));

        var calls = _counters.SelectMany(static counter => counter.Calls).ToList();
        var failures = calls.Select(static call => call.Failure).OfType<string>().ToList();
        var longest = calls.Max(static call => call.Duration.TotalSeconds);
        output.WriteLine(
            FormattableString.Invariant($"{name}: {calls.Count} calls, {failures.Count} failed, the longest took {longest:F1} s."));
        return failures;
    }
}
