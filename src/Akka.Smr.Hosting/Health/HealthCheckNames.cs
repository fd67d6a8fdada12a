using System.Runtime.CompilerServices;
using Akka.Hosting;

namespace Akka.Smr.Hosting.Health;

/// <summary>
/// Gives each health check its own name. ASP.NET Core refuses names that differ only by case, and Akka.Hosting keeps only the last check
/// of a name, which the group <c>regions.orders</c> and the region <c>orders</c> would share.
/// </summary>
internal static class HealthCheckNames
{
    private static readonly ConditionalWeakTable<AkkaConfigurationBuilder, List<(string Name, bool IsOfRegion)>> Requested = [];

    /// <summary>Registers the checks of a group or region. A name that another one has taken gets the suffix ~2, ~3 and so on.</summary>
    public static void Register(AkkaConfigurationBuilder builder, bool isOfRegion, params AkkaHealthCheckRegistration[] checks)
    {
        var requested = Requested.GetOrCreateValue(builder);
        foreach (var check in checks)
        {
            var key = (check.Name, isOfRegion);
            if (!requested.Contains(key))
                requested.Add(key);
            var earlier = requested.FindAll(other => other.Name.Equals(key.Name, StringComparison.OrdinalIgnoreCase)).IndexOf(key);
            if (earlier > 0)
                check.Name += $"~{earlier + 1}";
            builder.WithHealthCheck(check);
        }
    }
}
