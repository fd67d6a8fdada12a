using Akka.Configuration;
using Akka.Configuration.Hocon;
using Akka.Hosting;
using Akka.Persistence.Log;

namespace Akka.Smr.Hosting.Defaults;

/// <summary>
/// Adds the Akka.NET settings for nodes with replicated actors, as defaults that the application can always override. With Akka.Hosting's
/// <see cref="HoconAddMode.Append"/> the first call wins, so values that the application appends later would be lost, and there is no hook
/// that runs last. Each value therefore looks for an override when it is read, which is when the actor system starts.
/// </summary>
internal static class FallbackConfig
{
    private static readonly Config Values = SmrDefaults.Config.WithFallback(LogPersistence.DefaultConfig);

    /// <summary>Adds the defaults with a lower priority than all present and future configuration of the builder.</summary>
    public static void AddTo(AkkaConfigurationBuilder builder) => AddTo(builder, Values);

    /// <summary>Adds the defaults of a package, which any value of the application overrides.</summary>
    public static void AddTo(AkkaConfigurationBuilder builder, Config defaults) =>
        builder.AddHocon(new Config(new HoconRoot(MakeOverridable(builder, defaults.Root, []))), HoconAddMode.Append);

    private static HoconValue MakeOverridable(AkkaConfigurationBuilder builder, HoconValue value, string[] path)
    {
        var overridable = new HoconValue();
        if (value.GetObject() is not { } section)
        {
            overridable.AppendValue(
                value.IsString()
                    ? new OverridableValue(builder, path, value.GetString())
                    : new OverridableList(builder, path, value.GetArray()));
            return overridable;
        }

        var copy = new HoconObject();
        foreach (var (key, child) in section.Items)
            copy.Items[key] = MakeOverridable(builder, child, [.. path, key]);
        overridable.AppendValue(copy);
        return overridable;
    }
}
