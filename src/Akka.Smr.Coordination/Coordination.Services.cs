using Akka.Smr.Coordination.Services;

namespace Akka.Smr.Coordination;

public sealed partial class Coordination
{
    private ServiceDirectory? _services;

    /// <summary>The service registry: service instances, their addresses and their health.</summary>
    public ServiceDirectory Services => LazyInitializer.EnsureInitialized(ref _services, () => new ServiceDirectory(this));
}
