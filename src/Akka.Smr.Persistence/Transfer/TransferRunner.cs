using Akka.Event;
using Akka.Smr.Persistence.Clients;

namespace Akka.Smr.Persistence.Transfer;

/// <summary>Runs the calls of an import or export one at a time, and logs their progress.</summary>
internal abstract class TransferRunner(JournalClient client, bool isImport)
{
    private static readonly TimeSpan LogInterval = TimeSpan.FromSeconds(5);

    private int _isRunning;

    public JournalClient Client => client;

    protected bool IsImport => isImport;

    public async Task<JournalTransferProgress> Run(
        bool finishes, IProgress<JournalTransferProgress>? progress, CancellationToken cancellation)
    {
        if (Interlocked.Exchange(ref _isRunning, 1) == 1)
            throw new InvalidOperationException("Another call is running. Await it before the next Copy or Finish.");
        try
        {
            return await Transfer(finishes, Reporter(progress), cancellation).ConfigureAwait(false);
        }
        finally
        {
            Volatile.Write(ref _isRunning, 0);
        }
    }

    protected abstract Task<JournalTransferProgress> Transfer(
        bool finishes, Action<JournalTransferProgress> report, CancellationToken cancellation);

    private Action<JournalTransferProgress> Reporter(IProgress<JournalTransferProgress>? progress)
    {
        var log = Logging.GetLogger(Client.System, isImport ? typeof(JournalImport) : typeof(JournalExport));
        var clock = Client.System.Scheduler;
        var loggedAt = clock.MonotonicClock;
        return next =>
        {
            if (next.Step == JournalTransferStep.Done || clock.MonotonicClock - loggedAt >= LogInterval)
            {
                loggedAt = clock.MonotonicClock;
                log.Info("Journal {0}, {1}. {2}", Client.Group.Group, isImport ? "import" : "export", next);
            }

            progress?.Report(next);
        };
    }
}
