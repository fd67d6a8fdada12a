using Akka.Configuration;
using Akka.Configuration.Hocon;

namespace Akka.Smr.TestKit;

/// <summary>
/// A configuration that stays a single layer when fallbacks are added. Akka.NET merges all layers again in each
/// <see cref="Config.GetConfig"/>, although the root already has their values, and a simulation starts thousands of actor systems.
/// </summary>
internal sealed class MergedConfig(Config layers) : Config(new HoconRoot(layers.Root))
{
    public override Config WithFallback(Config fallback) => new MergedConfig(base.WithFallback(fallback));
}
