using System.Collections.Concurrent;
using System.Globalization;

namespace Akka.Smr.Coordination.Tests.Nemesis.Processes;

/// <summary>
/// Serves the storage that the child processes update under their lock, and records which process believes that it holds the lock.
/// </summary>
internal sealed class LockReferee(Books books)
{
    private readonly Lock _lock = new();
    private TaskCompletionSource<(NodeProcess, long)>? _pausing;

    /// <summary>If true, the holder is told to release the lock and not to acquire it again.</summary>
    public bool IsOver { get; set; }

    /// <summary>All other output of the processes, which reports violated invariants.</summary>
    public ConcurrentQueue<string> Complaints { get; } = [];

    /// <summary>The highest token that the storage has seen.</summary>
    public long Token
    {
        get
        {
            lock (_lock)
                return books.Storage.Token;
        }
    }

    public int Refused
    {
        get
        {
            lock (_lock)
                return books.Storage.Refused;
        }
    }

    /// <summary>
    /// Pauses the next process that reads the storage, before it can write. Returns that process and the token that it will use when it
    /// resumes.
    /// </summary>
    public Task<(NodeProcess Process, long Token)> PauseHolder()
    {
        lock (_lock)
        {
            _pausing = new TaskCompletionSource<(NodeProcess, long)>(TaskCreationOptions.RunContinuationsAsynchronously);
            return _pausing.Task;
        }
    }

    /// <summary>Handles a line of output from a process.</summary>
    public void Hear(string name, NodeProcess process, string line)
    {
        var words = line.Split(' ');
        lock (_lock)
        {
            switch (words[0])
            {
                case "held":
                    books.Holders.Saw(name, Number(1), new TimeSpan(Number(2)));
                    break;
                case "read":
                    var read = books.Storage.Read(Number(1)).Result;
                    if (read is not null && _pausing is { } pausing)
                    {
                        process.Pause();
                        _pausing = null;
                        pausing.SetResult((process, Number(1)));
                    }

                    Answer(read?.ToString(CultureInfo.InvariantCulture) ?? DistantStorage.Refusal);
                    break;
                case "write":
                    Answer(books.Storage.Write(Number(1), Number(2)).Result ? "done" : DistantStorage.Refusal);
                    break;
                default:
                    Complaints.Enqueue($"{name}: {line}");
                    break;
            }
        }

        void Answer(string answer) => process.Say(IsOver ? DistantStorage.Last + answer : answer);

        long Number(int word) => long.Parse(words[word], CultureInfo.InvariantCulture);
    }
}
