using Akka.Actor;
using Akka.DependencyInjection;
using Akka.Smr.Observability;
using Microsoft.Extensions.Logging;

namespace Akka.Smr.Hosting.Startup;

/// <summary>Writes the audit lines of etcd's and Kafka's ports to the host's log, in the category of the HTTP routes.</summary>
internal static class AuditCategory
{
    public static void UseFor(ActorSystem system)
    {
        var services = system.Settings.Setup.Get<DependencyResolverSetup>();
        if (!services.HasValue || services.Value.DependencyResolver.GetService<ILoggerFactory>() is not { } loggers)
            return;
        var log = loggers.CreateLogger(AuditTrail.Category);
        AuditTrail.Of(system).Write = (level, line) => log.Log(
            level == Event.LogLevel.WarningLevel ? LogLevel.Warning : LogLevel.Information, default, line, null, static (text, _) => text);
    }
}
