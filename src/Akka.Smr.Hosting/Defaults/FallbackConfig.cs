using Akka.Configuration;
using Akka.Configuration.Hocon;
using Akka.Hosting;
using Akka.Persistence.Log;

namespace Akka.Smr.Hosting.Defaults;

/// <summary>
/// What Akka.NET itself should be told on nodes with replicated actors, as defaults that give way to whatever the application sets. Akka.Hosting's way
/// to add defaults, <see cref="HoconAddMode.Append"/>, lets the first call win: what an application appends after this one would be lost, and it
/// has no hook that comes last. So each value looks for a better one when it is read, which is when the actor system starts.
/// </summary>
internal static class FallbackConfig
{
    private static readonly Config Values = SmrDefaults.Config.WithFallback(LogPersistence.DefaultConfig);

    /// <summary>Lays the defaults under all that the builder has and will have.</summary>
    public static void AddTo(AkkaConfigurationBuilder builder) =>
        builder.AddHocon(new Config(new HoconRoot(Yielding(builder, Values.Root, []))), HoconAddMode.Append);

    private static HoconValue Yielding(AkkaConfigurationBuilder builder, HoconValue value, string[] path)
    {
        var yielding = new HoconValue();
        if (value.GetObject() is not { } section)
        {
            yielding.AppendValue(new YieldingValue(builder, path, value.GetString()));
            return yielding;
        }

        var copy = new HoconObject();
        foreach (var (key, child) in section.Items)
            copy.Items[key] = Yielding(builder, child, [.. path, key]);
        yielding.AppendValue(copy);
        return yielding;
    }
}
