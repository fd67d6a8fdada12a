using Akka.Configuration.Hocon;
using Akka.Hosting;

namespace Akka.Smr.Hosting.Defaults;

/// <summary>A configuration value that any other value at the same path overrides, even one that is added later.</summary>
internal sealed class OverridableValue(AkkaConfigurationBuilder builder, string[] path, string defaultValue) : IHoconElement
{
    public bool IsString() => true;

    public string GetString()
    {
        // A configuration stores appended layers as a chain of fallbacks.
        for (var layer = builder.Configuration.GetOrElse(null!); layer is not null; layer = layer.Fallback)
        {
            if (path.Aggregate(layer.Root, static (value, key) => value?.GetChildObject(key)!) is { } set && set.IsString()
                && !set.Values.Exists(IsOverridable))
                return set.GetString();
        }

        return defaultValue;
    }

    public bool IsArray() => false;

    public IList<HoconValue> GetArray() => [];

    public override string ToString() => GetString();

    private static bool IsOverridable(IHoconElement element) => element is OverridableValue;
}
