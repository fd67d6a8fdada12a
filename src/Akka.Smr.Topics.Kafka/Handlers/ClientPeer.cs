using System.Net.Security;
using Akka.Smr.Observability;

namespace Akka.Smr.Topics.Kafka.Handlers;

/// <summary>The other end of a connection.</summary>
/// <param name="Address">Its IP address.</param>
/// <param name="Tls">The connection, if it has TLS.</param>
internal sealed record ClientPeer(string Address, SslStream? Tls = null)
{
    /// <summary>The address as Kafka reports it for the member of a group.</summary>
    public string Host => $"/{Address}";

    public void Refuse(AuditTrail audit, string action) => audit.Refuse(AuditTrail.CallerOf(Tls?.RemoteCertificate), Address, action);
}
