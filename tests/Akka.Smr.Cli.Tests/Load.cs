using System.Collections.Concurrent;

namespace Akka.Smr.Cli.Tests;

/// <summary>Keeps adding unique numbers to the group and to several aggregates through n1, and records the acknowledgements.</summary>
internal sealed class Load : IAsyncDisposable
{
    /// <summary>The key of the group among those of the aggregates.</summary>
    public const string Group = "accounts";

    private const int AcknowledgementsPerStep = 3;

    private static readonly TimeSpan Pace = TimeSpan.FromMilliseconds(50);

    private readonly ConcurrentQueue<(string Key, int Number, long Index)> _acknowledged = new();
    private readonly CancellationTokenSource _stop = new();
    private readonly Task _writers;
    private int _last;

    public Load(DepotCluster cluster) =>
        _writers = Task.WhenAll(Ids.Chunk(3).Append([Group]).Select(keys => Task.Run(() => Write(cluster, keys))));

    public static IReadOnlyList<string> Ids { get; } = [.. Enumerable.Range(1, 12).Select(static number => $"order{number}")];

    /// <summary>Returns the acknowledged numbers of the group or an aggregate, optionally only those up to a log index.</summary>
    public List<int> Acknowledged(string key, long upTo = long.MaxValue) =>
        [.. _acknowledged.Where(each => each.Key == key && each.Index <= upTo).Select(static each => each.Number)];

    /// <summary>Waits for further acknowledgements from the group and from every aggregate.</summary>
    public Task Progress()
    {
        var goals = Ids.Append(Group).ToDictionary(static key => key, key => Acknowledged(key).Count + AcknowledgementsPerStep);
        return Polling.Until("commands are acknowledged", () => goals.All(goal => Acknowledged(goal.Key).Count >= goal.Value));
    }

    public async Task Stop()
    {
        await _stop.CancelAsync();
        await _writers;
    }

    public async ValueTask DisposeAsync()
    {
        await Stop();
        _stop.Dispose();
    }

    private async Task Write(DepotCluster cluster, string[] keys)
    {
        using var pace = new PeriodicTimer(Pace);
        for (var turn = 0; !_stop.IsCancellationRequested && await pace.WaitForNextTickAsync(); turn++)
        {
            var (key, number) = (keys[turn % keys.Length], Interlocked.Increment(ref _last));
            if (await cluster.Send(1, $"{(key == Group ? key : $"orders/{key}")}/add/{number}", _stop.Token) is { } index)
                _acknowledged.Enqueue((key, number, index));
        }
    }
}
