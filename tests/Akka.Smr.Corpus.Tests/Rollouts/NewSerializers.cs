using System.Text;
using Akka.Actor;
using Akka.Configuration;
using Akka.Serialization;
using Akka.Serialization.Hyperion;
using Akka.Util;

namespace Akka.Smr.Corpus.Tests.Rollouts;

/// <summary>
/// The other serializers than JSON on a node with the new build. They store a type whose name ends with <c>NewBuild</c> as the one that
/// ends with <c>OldBuild</c>, because the test kit's binder applies only to JSON.
/// </summary>
public static class NewSerializers
{
    private const string Old = "OldBuild";
    private const string New = "NewBuild";

    public static Config Config { get; } = ConfigurationFactory.ParseString($$"""
        akka.actor.serializers {
          hyperion = "{{typeof(NewHyperion).TypeQualifiedName()}}"
          pack = "{{typeof(NewPack).TypeQualifiedName()}}"
        }
        """);

    public static HyperionSerializerSetup Setup { get; } = HyperionSerializerSetup.Empty.WithPackageNameOverrides([ToNew]);

    private static string ToNew(string text) => text.Replace(Old, New, StringComparison.Ordinal);

    private static string ToOld(string text) => text.Replace(New, Old, StringComparison.Ordinal);

    public sealed class NewHyperion(ExtendedActorSystem system) : HyperionSerializer(system)
    {
        public override byte[] ToBinary(object obj) => Encoding.Latin1.GetBytes(ToOld(Encoding.Latin1.GetString(base.ToBinary(obj))));

        // Akka.NET's serializer lists the overrides of a setup in its settings, but does not apply them.
        public override object FromBinary(byte[] bytes, Type type) =>
            base.FromBinary(Encoding.Latin1.GetBytes(ToNew(Encoding.Latin1.GetString(bytes))), type);
    }

    public sealed class NewPack(ExtendedActorSystem system) : SerializerWithStringManifest(system)
    {
        private readonly PackSerializer _pack = new(system);

        public override int Identifier => _pack.Identifier;

        public override string Manifest(object o) => ToOld(o.GetType().TypeQualifiedName());

        public override byte[] ToBinary(object obj) => _pack.ToBinary(obj);

        public override object FromBinary(byte[] bytes, string manifest) =>
            _pack.FromBinary(bytes, Type.GetType(ToNew(manifest), throwOnError: true)!);
    }
}
