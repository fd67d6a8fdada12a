using System.Collections.Concurrent;
using System.Threading.Channels;

namespace Akka.Smr.TestSupport.Processes;

/// <summary>Reads each stream of a process on its own thread, so that a busy thread pool never blocks the process on a full pipe.</summary>
internal sealed class ProcessOutput(int keptLines, Action<OutputLine> onLine)
{
    private readonly ConcurrentQueue<OutputLine> _lines = new();
    private readonly Channel<string> _unread = Channel.CreateUnbounded<string>();
    private readonly TaskCompletionSource _ended = new(TaskCreationOptions.RunContinuationsAsynchronously);
    private int _openStreams;

    public IEnumerable<OutputLine> Lines => _lines;

    public ChannelReader<string> Unread => _unread.Reader;

    /// <summary>Completes when all streams have ended, and their lines are recorded.</summary>
    public Task Ended => _ended.Task;

    public void Start(StreamReader output, StreamReader? errors)
    {
        _openStreams = errors is null ? 1 : 2;
        new Thread(() => Read(output, isError: false)) { IsBackground = true }.Start();
        if (errors is not null)
            new Thread(() => Read(errors, isError: true)) { IsBackground = true }.Start();
    }

    public string TextOf(bool isError) => string.Concat(_lines.Where(line => line.IsError == isError).Select(line => $"{line.Text}\n"));

    private void Read(StreamReader stream, bool isError)
    {
        while (stream.ReadLine() is { } text)
        {
            var line = new OutputLine(text, isError);
            _lines.Enqueue(line);
            if (_lines.Count > keptLines)
                _lines.TryDequeue(out _);
            onLine(line);
            _unread.Writer.TryWrite(text);
        }

        stream.Dispose();
        if (Interlocked.Decrement(ref _openStreams) > 0)
            return;
        _unread.Writer.Complete();
        _ended.SetResult();
    }
}
