using Akka.Event;
using Akka.Smr.Coordination.Clients;
using Akka.Smr.Coordination.Protos;
using Google.Protobuf;

namespace Akka.Smr.Coordination.Etcd.Services;

/// <summary>Passes commands to the store by their size: small ones at once, large ones one at a time, and oversized ones never.</summary>
internal sealed class CommandAdmission(Coordination coordination, int maxRequestBytes) : IDisposable
{
    private static readonly TimeSpan MaxLargeWait = TimeSpan.FromMinutes(1);

    // A request fails with any of its parts. If a whole burst sent its parts at once, almost no request would complete.
    private readonly SemaphoreSlim _large = new(1);

    /// <summary>Executes a command exactly once.</summary>
    public Task<T> Execute<T>(IMessage command, CancellationToken cancellationToken)
        where T : class, IMessage => command.CalculateSize() is var size && size > maxRequestBytes
        ? Task.FromException<T>(new SmrRejectedException(SmrRejection.TooLarge, $"The request exceeds {maxRequestBytes} bytes."))
        : size > coordination.Store.MaxEntryBytes ? ExecuteLarge<T>(command, size, cancellationToken)
        : coordination.Store.Execute<T>(command, cancellationToken);

    public void Dispose() => _large.Dispose();

    private async Task<T> ExecuteLarge<T>(IMessage command, int size, CancellationToken cancellationToken)
        where T : class, IMessage
    {
        // The store checks permissions only after the last part, so a client without credentials could occupy the room for parts.
        if (command is IGuardedRequest { Principal: { } principal })
        {
            var login = new GetStoreStatus { Principal = principal, Access = new AccessQuery { Demand = new() } };
            await coordination.Store.Query<StoreStatus>(login, cancellationToken: cancellationToken).ConfigureAwait(false);
        }

        if (!await _large.WaitAsync(MaxLargeWait, cancellationToken).ConfigureAwait(false))
            throw new SmrRejectedException(SmrRejection.Overloaded, $"The request has waited {MaxLargeWait} for other large ones. Retry.");
        try
        {
            return await coordination.Store.ExecuteAnySize<T>(command, size, cancellationToken).ConfigureAwait(false);
        }
        catch (SmrRejectedException rejected) when (rejected.Reason is SmrRejection.NotHandled or SmrRejection.NotYetHandled)
        {
            // Clients compare the text of etcd's error, so only the log can give the remedy.
            Logging.GetLogger(coordination.Host, typeof(EtcdServer)).Warning(
                "An etcd request of {0} bytes is too large until the upgrade is complete. {1}", size, rejected.Message);
            throw new SmrRejectedException(SmrRejection.TooLarge, rejected.Message);
        }
        finally
        {
            _large.Release();
        }
    }
}
