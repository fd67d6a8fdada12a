using System.Diagnostics;
using Akka.Smr.Cli.Commands;
using Akka.Smr.Coordination.Model;
using Akka.Smr.Coordination.Protos;
using Grpc.Core;

namespace Akka.Smr.Cli.Import;

/// <summary>
/// One run of an import. It copies each page as it currently is, and then applies all changes since the start of the copy, which makes
/// the copy exact. If etcd has compacted those changes, it copies again, and skips the pages that are equal.
/// </summary>
internal sealed class EtcdImport(EtcdSource source, ImportTarget target, Invocation call)
{
    private const int LeasesPerStep = 2000;

    /// <summary>The time that a lease gains, up to its time to live, so that its client can reconnect.</summary>
    private const int LeaseGraceSeconds = 60;

    private static readonly TimeSpan Pause = TimeSpan.FromSeconds(1);
    private static readonly TimeSpan ReportInterval = TimeSpan.FromSeconds(5);

    private readonly Stopwatch _sinceReport = new();
    private readonly Stopwatch _failing = new();
    private bool _mustCopyAgain;
    private int _leases;
    private string[] _withoutPassword = [];

    /// <summary>Runs until the import is finished or another run takes over. Outages are retried for <c>--timeout</c>.</summary>
    /// <param name="quietTime">The time without a write after which to finish; null to keep following.</param>
    public async Task Run(TimeSpan? quietTime)
    {
        while (target.Status.Progress is not { Finished: true })
        {
            try
            {
                await Attempt(quietTime);
            }
            catch (CommandException ended) when (target.IsSuperseded && quietTime is null)
            {
                call.Printer.Done(ended.Message);
                return;
            }
            catch (Exception) when (call.Cancellation.IsCancellationRequested)
            {
                throw new CommandException(ExitCode.Interrupted, "Interrupted. Run the command again to resume.");
            }
            catch (RpcException compacted) when (compacted.StatusCode == StatusCode.OutOfRange)
            {
                call.Printer.Note("etcd has compacted the changes that the copy needs. Copying the keys that differ.");
                _mustCopyAgain = true;
            }
            catch (RpcException expired) when (EtcdSource.NeedsNewLogin(expired))
            {
                var cause = $"etcd at {source.Url} asks for a new login: {expired.Status.Detail}.";
                await BeforeRetry(new CommandException(ExitCode.Unavailable, cause), mayRetry: true);
            }
            catch (RpcException failure)
            {
                await BeforeRetry(Describe(failure), mayRetry: target.HasBegun || !source.HasTriedAllUrls);
            }
            catch (CommandException failure)
            {
                await BeforeRetry(failure, mayRetry: target.HasBegun);
                call.Reconnect();
            }
        }

        var status = target.Status;
        var done = new
        {
            Done = true,
            status.Keys,
            Leases = _leases,
            EtcdRevision = target.Position.Revision,
            status.Revision,
            UsersWithoutPassword = _withoutPassword,
        };
        call.Printer.Result(done, () => call.Printer.Line(
            $"Imported {done.Keys} keys and {done.Leases} leases. Both sides are equal at etcd's revision {done.EtcdRevision}. The store "
            + $"continues at revision {done.Revision}: stop etcd, and point its clients here."));
    }

    private async Task Attempt(TimeSpan? quietTime)
    {
        await source.Connect();
        var (head, access) = (await source.Head(), await source.Access());
        await (target.HasBegun ? target.Refresh() : target.Begin(head.ClusterId));
        if (target.Status.Progress.Finished)
            return;
        if (head.ClusterId != target.Status.Progress.Source)
            throw new CommandException(ExitCode.Refused, $"{source.Url} belongs to another etcd cluster. Correct --from.");

        // This comes first, so that no key is readable without the permission that etcd requires.
        await CopyAccess(access);

        // A lower revision means that etcd was restored from a snapshot.
        if (_mustCopyAgain || target.Position.Revision == 0 || target.Position.Revision > head.Revision)
            await target.Send(new ImportStep { Position = new ImportPosition { Revision = head.Revision, NextKey = KeyBytes.Zero } });
        else
            call.Printer.Note($"Resuming with {target.Status.Keys} keys, at etcd's revision {target.Position.Revision}.");
        _mustCopyAgain = false;
        await Copy();
        await CatchUp(refusesWrites: false);
        await (quietTime is { } time ? Finish(time) : Follow());
    }

    private async Task CopyAccess(ImportedAccess access)
    {
        if (access is { Users.Count: 0, Roles.Count: 0 })
            return;
        await target.Send(new ImportStep { Access = access });
        _withoutPassword = [.. target.Status.UsersWithoutPassword];
        call.Printer.Note(
            $"Copied {access.Users.Count} users and {access.Roles.Count} roles{(access.Enabled ? ", and enabled authentication" : "")}.");
        if (_withoutPassword.Length > 0)
        {
            call.Printer.Warn(
                "etcd does not reveal passwords, so these users can log in only with a certificate: "
                + $"{string.Join(", ", _withoutPassword)}. To give one a password, run this at the new store: etcdctl user passwd NAME");
        }
    }

    private async Task Copy()
    {
        await foreach (var page in source.Pages(target.Position.NextKey, revision: 0))
        {
            var step = await target.Has(page) ? new ImportStep() : new ImportStep { Clear = page.Span, Entries = { page.Entries } };
            step.Position = new ImportPosition(target.Position) { NextKey = page.Next };
            await target.Send(step);
            Report($"Copying: the store has {target.Status.Keys} keys, and {page.KeysLeft} are left to read.");
        }
    }

    private async Task Follow()
    {
        call.Printer.Note(
            $"In sync at revision {target.Position.Revision}, with {target.Status.Keys} keys, and following. To switch over, stop the "
            + "clients that write to etcd, and run this command with --finish.");
        while (true)
        {
            await Task.Delay(Pause, call.Cancellation);
            await CatchUp(refusesWrites: false);
            _failing.Reset();
            if (_sinceReport.IsRunning && _sinceReport.Elapsed < ReportInterval)
                continue;
            await target.CheckRun();
            _sinceReport.Restart();
        }
    }

    /// <summary>Applies etcd's changes up to now. The expiry of a lease does not count as a write.</summary>
    private async Task CatchUp(bool refusesWrites)
    {
        var head = (await source.Head()).Revision;
        await foreach (var changes in source.Changes(target.Position.Revision, head, withPrevious: refusesWrites))
        {
            var write = changes.Events.FirstOrDefault(static change => change is not { Kv.Version: 0, PrevKv.Lease: not 0 });
            if (refusesWrites && write is not null)
            {
                throw new CommandException(
                    ExitCode.Refused,
                    $"A client still writes to etcd: revision {write.Kv.ModRevision} has changed \"{write.Kv.Key.ToStringUtf8()}\". "
                    + "Stop that client, and run the command again. The copy is kept.");
            }

            var batches = KeyPage.Batches(changes.Events.Select(static change => change.Kv));
            var reached = new ImportPosition { Revision = changes.Header.Revision };
            foreach (var batch in batches)
                await target.Send(new ImportStep { Entries = { batch }, Position = batch == batches[^1] ? reached : null });
            Report($"Following: revision {reached.Revision} of {Math.Max(head, reached.Revision)}, {target.Status.Keys} keys.");
        }
    }

    private async Task Finish(TimeSpan quietTime)
    {
        var quiet = Task.Delay(quietTime, call.Cancellation);
        var leases = await source.Leases();
        call.Printer.Note($"Comparing {target.Status.Keys} keys at revision {target.Position.Revision}.");
        await foreach (var page in source.Pages(KeyBytes.Zero, target.Position.Revision))
        {
            if (!await target.Has(page))
                throw await Difference(page);
            Report($"Comparing: {page.KeysLeft} keys are left.");
        }

        await quiet;
        await CopyAccess(await source.Access());
        await CatchUp(refusesWrites: true);

        // A lease that has ended meanwhile has lost its keys, so its client must not be able to renew it.
        var alive = await source.LeaseIds();
        var sessions = leases.Where(lease => alive.Contains(lease.Id)).Select(static lease => new SessionState
        {
            Id = lease.Id,
            TimeToLiveMs = lease.GrantedTtl * 1000,
            LeftMs = Math.Min(lease.GrantedTtl, lease.Ttl + LeaseGraceSeconds) * 1000,
        }).ToList();
        foreach (var batch in sessions.OrderByDescending(static session => session.LeftMs).Chunk(LeasesPerStep))
            await target.Send(new ImportStep { Leases = { batch } });
        _leases = sessions.Count;
        await target.Finish();
    }

    private async Task<CommandException> Difference(KeyPage page)
    {
        // The copy has a part of a later revision if a client still writes.
        await CatchUp(refusesWrites: true);
        await target.Send(new ImportStep { Position = new ImportPosition() });
        return new CommandException(
            ExitCode.Unhealthy,
            $"The copy differs from etcd in the {page.Entries.Count} keys from \"{page.From.ToStringUtf8().TrimEnd('\0')}\" on. etcd may "
            + "have been restored, or its members may differ: check etcdctl endpoint hashkv. The next run copies the keys that differ.");
    }

    private CommandException Describe(RpcException failure)
    {
        var reason = failure.Status.DebugException?.GetBaseException().Message ?? failure.Status.Detail;
        var cause = $"etcd at {source.Url}: {reason.TrimEnd('.')}.";
        return failure.StatusCode is StatusCode.PermissionDenied or StatusCode.InvalidArgument or StatusCode.FailedPrecondition
            ? new(ExitCode.Denied, $"{cause} If etcd has users, --etcd-user or the certificate must name one with the role root.")
            : new(ExitCode.Unavailable, $"{cause} Check --from, --etcd-ca-file and --etcd-cert-file.");
    }

    private async Task BeforeRetry(CommandException failure, bool mayRetry)
    {
        if (!mayRetry || failure.Code is not (ExitCode.Unavailable or ExitCode.Unknown) || _failing.Elapsed > call.Timeout)
            throw failure;
        if (!_failing.IsRunning)
            call.Printer.Warn($"{failure.Message} Retrying.");
        _failing.Start();
        await Task.Delay(Pause, call.Cancellation);
    }

    private void Report(string progress)
    {
        _failing.Reset();
        if (_sinceReport.IsRunning && _sinceReport.Elapsed < ReportInterval)
            return;
        call.Printer.Note(progress);
        _sinceReport.Restart();
    }
}
