using Akka.Smr.Values.Types;

namespace Akka.Smr.Clients;

/// <summary>
/// Selects the requests that a <see cref="LoadShedder"/> may refuse: the application's commands, if a caller learns of the refusal. The
/// packages' own commands end transactions, renew leases or store a persistent actor's events. Refusing those would cause more work.
/// </summary>
internal sealed class SheddableCommands
{
    private readonly Dictionary<Type, bool> _isOwn = [];

    public bool Include(PendingRequest request, TypeClassifier? classifier)
    {
        if (request is not { Caller.HasCaller: true, Kind: not RequestKind.Idempotent, Message: { } message })
            return false;
        var content = (message as IEntityMessage)?.Message ?? message;
        var type = content.GetType();
        if (!_isOwn.TryGetValue(type, out var isOwn))
            _isOwn[type] = isOwn = KnownTypes.IsOwn(type) || type.Assembly.GetName().Name == "Akka.Smr.Persistence";
        return !isOwn && classifier?.KindOf(content) == MessageKind.Command;
    }
}
