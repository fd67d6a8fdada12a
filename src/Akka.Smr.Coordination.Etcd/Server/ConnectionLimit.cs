using System.Net;
using Akka.Smr.Coordination.Etcd.Settings;
using Akka.Smr.Observability;
using Microsoft.AspNetCore.Connections;

namespace Akka.Smr.Coordination.Etcd.Server;

/// <summary>Closes a connection past the limit before its handshake. Kestrel's own limit would not reach the node's log.</summary>
internal sealed class ConnectionLimit(int limit, AuditTrail audit)
{
    private int _open;

    public async Task Serve(ConnectionContext connection, ConnectionDelegate next)
    {
        try
        {
            if (Interlocked.Increment(ref _open) <= limit)
            {
                await next(connection).ConfigureAwait(false);
                return;
            }

            var address = $"{(connection.RemoteEndPoint as IPEndPoint)?.Address}";
            audit.Refuse(AuditTrail.CallerOf(null), address, $"etcd's port: {EtcdSettings.Path}.max-connections = {limit} is reached");
        }
        finally
        {
            Interlocked.Decrement(ref _open);
        }
    }
}
