using Akka.Configuration;
using Akka.Dispatch;
using Akka.Smr.Runtime;

namespace Akka.Smr.Groups;

/// <summary>
/// The name of <see cref="BlockingDispatcherConfigurator"/> in version 1.0.0, which applications may have in their HOCON.
/// </summary>
internal sealed class SleepingThreads(Config config, IDispatcherPrerequisites prerequisites)
    : BlockingDispatcherConfigurator(config, prerequisites)
{
    /// <summary>The value of a dispatcher's <c>type</c> setting that selects this class.</summary>
    public const string FormerTypeName = "Akka.Smr.Groups.SleepingThreads, Akka.Smr";
}
