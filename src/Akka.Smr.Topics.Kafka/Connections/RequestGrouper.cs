using System.Threading.Channels;

namespace Akka.Smr.Topics.Kafka.Connections;

/// <summary>
/// Chooses the requests that are served together: consecutive produce requests, or a single other one. A busy producer has five requests in
/// flight, and sends the next five as it reads their responses. Serving the first of them at once would take two commands for each five,
/// so the grouper waits briefly for the rest. A client that had fewer in flight is never delayed.
/// </summary>
internal sealed class RequestGrouper(ChannelReader<ReceivedRequest> requests, TimeSpan maxWait)
{
    // Kafka's limit for an idempotent producer, and the default of Java's client.
    private const int Window = 5;

    // From this size on, a command's fixed cost does not matter.
    private const int EnoughBytes = 256 << 10;

    private bool _wasWindowFull;

    /// <summary>Takes at least one request. The caller disposes them.</summary>
    public async Task<List<ReceivedRequest>> Take()
    {
        List<ReceivedRequest> taken = [await requests.ReadAsync().ConfigureAwait(false)];
        Task? deadline = null;
        while (taken[0].IsProduce && taken.Count < RequestQueue.MaxRequests)
        {
            if (requests.TryPeek(out var next))
            {
                if (!next.IsProduce)
                    break;
                taken.Add(await requests.ReadAsync().ConfigureAwait(false));
                continue;
            }

            if (!_wasWindowFull || taken.Count >= Window || taken.Sum(static request => request.Bytes.Length) >= EnoughBytes)
                break;
            await Task.WhenAny(Arrival(), deadline ??= Task.Delay(maxWait)).ConfigureAwait(false);
            if (requests.Count == 0)
                break;
        }

        return taken;
    }

    /// <summary>Counts the requests in flight, before the client gets the responses to those that were taken.</summary>
    public void OnServed(List<ReceivedRequest> taken) => _wasWindowFull = taken[0].IsProduce && taken.Count + requests.Count >= Window;

    // The connection learns of a failure at its next read, after it has stored the records that were taken.
    private async Task Arrival() =>
        await ((Task)requests.WaitToReadAsync().AsTask()).ConfigureAwait(ConfigureAwaitOptions.SuppressThrowing);
}
