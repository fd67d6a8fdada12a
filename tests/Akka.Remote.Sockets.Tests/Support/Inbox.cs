using System.Threading.Channels;

namespace Akka.Remote.Sockets.Tests.Support;

/// <summary>Collects events from any thread for a test to await.</summary>
internal sealed class Inbox<T>
{
    private readonly Channel<T> _events = Channel.CreateUnbounded<T>();

    public bool IsEmpty => !_events.Reader.TryPeek(out _);

    public void Add(T item) => _events.Writer.TryWrite(item);

    public Task<T> Next() => _events.Reader.ReadAsync().AsTask().WaitAsync(Waiting.Limit);

    /// <summary>Skips events until one matches.</summary>
    public async Task<T> Next(Func<T, bool> matches)
    {
        while (true)
        {
            if (await Next() is var item && matches(item))
                return item;
        }
    }
}
