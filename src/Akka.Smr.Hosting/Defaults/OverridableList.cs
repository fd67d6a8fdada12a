using Akka.Configuration.Hocon;
using Akka.Hosting;

namespace Akka.Smr.Hosting.Defaults;

/// <summary>Like <see cref="OverridableValue"/>, for a list.</summary>
internal sealed class OverridableList(AkkaConfigurationBuilder builder, string[] path, IList<HoconValue> defaultValue) : IHoconElement
{
    public bool IsString() => false;

    public string GetString() => ToString();

    public bool IsArray() => true;

    public IList<HoconValue> GetArray()
    {
        for (var layer = builder.Configuration.GetOrElse(null!); layer is not null; layer = layer.Fallback)
        {
            if (path.Aggregate(layer.Root, static (value, key) => value?.GetChildObject(key)!) is { } set
                && set.Values.Exists(static element => element is not OverridableList && element.IsArray()))
                return set.GetArray();
        }

        return defaultValue;
    }

    public override string ToString() => $"[{string.Join(',', GetArray())}]";
}
