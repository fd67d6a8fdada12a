using System.Collections.Concurrent;
using System.Diagnostics;
using Akka.Smr.Calls;
using Akka.Smr.Retries;
using Xunit;

namespace Akka.Smr.Aggregates.History.Tests.Failover;

/// <summary>64 callers. Half of them send commands to the group, and each of the others writes to two aggregates in transactions.</summary>
internal sealed class FailoverLoad
{
    private const int Callers = 64;

    private readonly ConcurrentBag<int> _counts = [];
    private readonly int[] _rounds = new int[Callers];
    private readonly Task _calls;
    private volatile bool _isStopping;

    public FailoverLoad(params Smr[] nodes) => _calls = Task.WhenAll(
        Enumerable.Range(0, Callers).Select(caller => Task.Run(() => Call(nodes[caller / 2 % nodes.Length], caller))));

    /// <summary>The texts that each aggregate has acknowledged.</summary>
    public Dictionary<string, string> Texts => Enumerable.Range(0, Callers).Where(static caller => caller % 2 == 1)
        .SelectMany(IdsOf, (caller, id) => (id, string.Join(' ', Enumerable.Range(1, _rounds[caller])))).ToDictionary();

    /// <summary>
    /// Waits until every caller has the reply to a call that it has begun after this one. Returns the time that this took.
    /// </summary>
    public async Task<TimeSpan> AwaitService()
    {
        var started = Stopwatch.GetTimestamp();
        int[] earlier = [.. _rounds];
        await Polling.Until(
            "every caller is served", () => _calls.IsCompleted || earlier.Index().All(one => _rounds[one.Index] > one.Item + 1));
        if (_calls.IsCompleted)
            await _calls;
        return Stopwatch.GetElapsedTime(started);
    }

    public Task Stop()
    {
        _isStopping = true;
        return _calls;
    }

    /// <summary>Asserts that a node finds each acknowledged command exactly once.</summary>
    public async Task AssertExact(Smr node)
    {
        Assert.Equal(Enumerable.Range(1, _counts.Count), _counts.Order());
        Assert.Equal(_counts.Count, (await node.Client(FailoverNodes.Group).Query<int>(new Read())).ValueOrThrow());
        foreach (var (id, texts) in Texts)
        {
            var pages = await node.Aggregates(FailoverNodes.Region).Query<Pages>(id, new Read());
            Assert.Equal(new Pages(texts.Split(' ').Length, texts.Split(' ')[^1]), pages.Value);
        }
    }

    private static string[] IdsOf(int caller) => [$"from{caller}", $"to{caller}"];

    private async Task Call(Smr node, int caller)
    {
        while (!_isStopping)
        {
            var round = _rounds[caller] + 1;
            var write = new Write($"{round}");
            if (caller % 2 == 0)
            {
                _counts.Add((await node.Client(FailoverNodes.Group).Execute<int>(write)).ValueOrThrow());
            }
            else
            {
                var ids = IdsOf(caller);
                var result = await node.Transaction().Execute(FailoverNodes.Region, ids[0], write)
                    .Execute(FailoverNodes.Region, ids[1], write).Commit();
                if (result.Outcome == SmrOutcome.Rejected)
                    continue;
                Assert.True(result.IsDone, $"{result}");
                Assert.Equal((round, round), (result.Reply<int>(0), result.Reply<int>(1)));
            }

            _rounds[caller] = round;
        }
    }
}
