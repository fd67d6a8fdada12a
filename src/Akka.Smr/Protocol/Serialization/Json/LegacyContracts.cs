using System.Collections.Concurrent;
using Newtonsoft.Json.Serialization;

namespace Akka.Smr.Protocol.Serialization.Json;

/// <summary>Akka.NET's contracts, with former names and the detection of unknown members.</summary>
/// <param name="akka">The resolver of a private instance of Akka.NET's serializer. Its contracts are modified.</param>
internal sealed class LegacyContracts(IContractResolver akka) : IContractResolver
{
    private readonly ConcurrentDictionary<Type, Lazy<JsonContract>> _contracts = new();

    public JsonContract ResolveContract(Type type) =>
        _contracts.GetOrAdd(type, static (of, self) => new Lazy<JsonContract>(() => self.Create(of)), this).Value;

    private JsonContract Create(Type type)
    {
        var contract = akka.ResolveContract(type);
        if (contract is JsonObjectContract members)
        {
            FormerMemberNames.Apply(members);
            UnknownMembers.Detect(members, isFirstFormat: true);
        }

        return contract;
    }
}
