using System.Collections.Concurrent;
using System.Globalization;

namespace Akka.Smr.Coordination.Tests.Nemesis.Processes;

/// <summary>
/// Serves the storage that the child processes update under their lock, and records which process believes that it holds the lock.
/// </summary>
internal sealed class ProcessLockMonitor(RunRecords records)
{
    private readonly Lock _lock = new();
    private TaskCompletionSource<(Action, long)>? _pausing;

    /// <summary>If true, the holder is told to release the lock and not to acquire it again.</summary>
    public bool IsOver { get; set; }

    /// <summary>All other output of the processes, which reports violated invariants.</summary>
    public ConcurrentQueue<string> Violations { get; } = [];

    /// <summary>The highest token that the storage has seen.</summary>
    public long Token
    {
        get
        {
            lock (_lock)
                return records.Storage.Token;
        }
    }

    public int Refused
    {
        get
        {
            lock (_lock)
                return records.Storage.Refused;
        }
    }

    /// <summary>
    /// Pauses the next process that reads the storage, before it can write. Returns an action that resumes the process, and the
    /// token that it will then use.
    /// </summary>
    public Task<(Action Resume, long Token)> PauseHolder()
    {
        lock (_lock)
        {
            _pausing = new TaskCompletionSource<(Action, long)>(TaskCreationOptions.RunContinuationsAsynchronously);
            return _pausing.Task;
        }
    }

    /// <summary>Handles a line of output from a process.</summary>
    public void OnOutput(string name, ChildProcess process, string line)
    {
        var words = line.Split(' ');
        lock (_lock)
        {
            switch (words[0])
            {
                case "held":
                    records.Holders.RecordHeld(name, Number(1), new TimeSpan(Number(2)));
                    break;
                case "read":
                    var read = records.Storage.Read(Number(1)).Result;
                    var reply = read?.ToString(CultureInfo.InvariantCulture) ?? ParentProcessStorage.Refusal;
                    if (read is not null && _pausing is { } pausing)
                    {
                        // Threads of a process can run for a moment after the signal, so the reply waits until the process resumes.
                        process.Pause();
                        _pausing = null;
                        pausing.SetResult((() => Resume(reply), Number(1)));
                    }
                    else
                    {
                        Answer(reply);
                    }

                    break;
                case "write":
                    Answer(records.Storage.Write(Number(1), Number(2)).Result ? "done" : ParentProcessStorage.Refusal);
                    break;
                default:
                    Violations.Enqueue($"{name}: {line}");
                    break;
            }
        }

        void Resume(string reply)
        {
            process.Resume();
            Answer(reply);
        }

        void Answer(string answer) => process.WriteLine(IsOver ? ParentProcessStorage.Last + answer : answer);

        long Number(int word) => long.Parse(words[word], CultureInfo.InvariantCulture);
    }
}
